#include "engines/sqlite/statement/statement_program.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/schema/content_sources.hpp"
#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {
namespace {

constexpr int kMainSchema = 0;

// What a program opens: the first pages of tables and indexes, and virtual tables, which it does
// not name but marks with their addresses.
struct Opened {
  std::set<std::int64_t> roots;
  std::set<std::string> virtual_tables;
  // Those of `roots` that the statement's own code reads, as opposed to its prologue.
  std::set<std::int64_t> read_roots;
};

Opened opened_by(sqlite3* database, const std::string& sql) {
  RawStatement program(database, "EXPLAIN " + sql);
  Opened opened;
  const auto number = [&program](int column) {
    return std::get<std::int64_t>(program.column(column));
  };
  // A program first jumps to its prologue, which stands at its end. The programs of triggers
  // follow, and each counts from 0 again.
  std::int64_t prologue = 0;
  for (std::int64_t row = 0; program.step(); ++row) {
    const auto name = std::get<std::string_view>(program.column(1));
    if (row == 0 && name == "Init") prologue = number(3);
    const bool is_prologue = prologue > 1 && row >= prologue && number(0) == row;
    if (name == "VOpen")
      opened.virtual_tables.emplace(std::get<std::string_view>(program.column(5)));
    const bool opens = name == "OpenRead" || name == "OpenWrite" || name == "ReopenIdx";
    if (!opens || number(4) != kMainSchema) continue;
    opened.roots.insert(number(3));
    if (name != "OpenWrite" && !is_prologue) opened.read_roots.insert(number(3));
  }
  return opened;
}

void add(std::vector<std::string>& tables, std::string_view table) {
  if (std::ranges::find(tables, table) == tables.end()) tables.emplace_back(table);
}

// Finds the names of virtual tables by opening each there is.
void add_virtual_tables(sqlite3* database, std::set<std::string> marks, StatementReach& reach) {
  if (marks.empty()) return;
  for (const ListedTable& table : list_tables(database)) {
    if (table.type != "virtual" || marks.empty()) continue;
    const Opened opened = opened_by(database, "SELECT 1 FROM " + quoted_name(table.name));
    for (const std::string& mark : opened.virtual_tables) {
      if (marks.erase(mark) != 0) add(reach.reads, table.name);
    }
  }
  // These functions read no table. Any other one may tell something about all of them.
  for (const char* function :
       {"json_each('1')", "json_tree('1')", "jsonb_each('1')", "jsonb_tree('1')"}) {
    for (const std::string& mark :
         opened_by(database, std::string("SELECT 1 FROM ") + function).virtual_tables)
      marks.erase(mark);
  }
  // This one checks the rights itself, unless a table hides it.
  if (!marks.empty() && !find_table(database, "vector_top_k")) {
    for (const std::string& mark : opened_by(database, "SELECT 1 FROM vector_top_k").virtual_tables)
      marks.erase(mark);
  }
  reach.reads_schema |= !marks.empty();
}

StatementReach with_opened_tables(sqlite3* database, const std::string& sql, StatementReach told) {
  const Opened opened = opened_by(database, sql);
  // One pass for all of them, because sqlite_schema has no index.
  std::set<std::int64_t> unknown = opened.roots;
  RawStatement objects(database, "SELECT rootpage, tbl_name FROM main.sqlite_schema");
  while (!unknown.empty() && objects.step()) {
    const std::int64_t root = sqlite3_column_int64(objects.handle(), 0);
    if (unknown.erase(root) == 0) continue;
    const auto name = std::get<std::string_view>(objects.column(1));
    // SQLite's own tables tell about all others. An INSERT into an AUTOINCREMENT table reads its
    // counter in the prologue, and writes it later, which shows nothing.
    if (!name.starts_with("sqlite_")) {
      add(told.reads, name);
    } else if (opened.read_roots.contains(root)) {
      told.reads_schema = true;
    }
  }
  objects.reset();
  // The first page is the schema's own.
  told.reads_schema |= !unknown.empty();
  if (!opened.virtual_tables.empty()) add_virtual_tables(database, opened.virtual_tables, told);
  return told;
}

}  // namespace

StatementReach whole_reach(sqlite3* database, const std::string& sql, StatementReach told) {
  told = with_opened_tables(database, sql, std::move(told));
  // The list grows meanwhile, by each name once.
  for (std::size_t i = 0; i < told.reads.size(); ++i) {
    const std::optional<std::string> source = content_source_of(database, told.reads[i]);
    const std::optional<ListedTable> listed = source ? find_table(database, *source) : std::nullopt;
    // Its content was renamed or dropped, so its words may be those of any table.
    told.reads_schema |= source && !listed;
    if (listed && listed->type != "view") add(told.reads, listed->name);
    if (listed && listed->type == "view")
      told = with_opened_tables(database, "SELECT * FROM main." + quoted_name(*source),
                                std::move(told));
  }
  return told;
}

}  // namespace quorate
