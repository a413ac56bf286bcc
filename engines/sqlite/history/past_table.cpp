#include "engines/sqlite/history/past_table.hpp"

#include <SQLiteCpp/Statement.h>

#include <string_view>
#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/history/recorded_tables.hpp"
#include "engines/sqlite/schema/indexes.hpp"

namespace quorate {
namespace {

// Stepping over fewer changed rows costs a query less than a millisecond.
constexpr std::uint64_t kManyChangedKeys = 1'000;
// A table is copied if it has fewer rows than this for each changed one. That takes a few times as
// long as reading the changes.
constexpr std::uint64_t kCopiedRowsPerChange = 16;

template <typename Text>
std::string listed(const std::vector<std::size_t>& places, const char* separator, Text text_of) {
  std::string list;
  for (const std::size_t place : places) list += (list.empty() ? "" : separator) + text_of(place);
  return list;
}

std::string key_column(std::size_t place) {
  return "k" + std::to_string(place);
}

// A file may have NULL in a column that is declared NOT NULL. The constraint NULL means nothing.
std::string allowing_null(std::string_view definition) {
  std::string sql;
  int depth = 0;
  SqlLexer lexer(definition);
  for (SqlToken token = lexer.next_or_gap(); token; token = lexer.next_or_gap()) {
    if (token.is("(")) ++depth;
    if (token.is(")")) --depth;
    const bool forbids_null = depth == 1 && token.is("NOT") && SqlLexer(lexer).next().is("NULL");
    sql += forbids_null ? " " : token.text;
  }
  return sql;
}

// It is created under its own name and then renamed, because its constraints may use that name.
void create_twin(SQLite::Database& database, const std::string& table, const std::string& twin) {
  // SQLite stores every definition with these words, in this spelling.
  constexpr std::string_view kCreate = "CREATE TABLE ";
  SQLite::Statement find(database,
                         "SELECT sql FROM main.sqlite_schema WHERE type = 'table' AND name = ?");
  find.bind(1, table);
  find.executeStep();
  const std::string sql = find.getColumn(0).getString();
  find.reset();
  database.exec("CREATE TEMP TABLE " + allowing_null(sql.substr(kCreate.size())));
  database.exec("ALTER TABLE temp." + quoted_name(table) + " RENAME TO " + twin);
}

}  // namespace

PastTable::PastTable(SQLite::Database& database, const ListedTable& table)
    : layout_(describe_for_history(database, table).layout),
      former_(quoted_name(table.name + " (former rows)")),
      changed_(quoted_name(table.name + " (changed keys)")) {
  const std::vector<HistoryColumn>& columns = layout_->columns;
  key_ = columns.back().is_row_id ? std::vector{columns.size() - 1} : key_of(*layout_, {});
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (!columns[i].is_generated) written_.push_back(i);
  }
  create_twin(database, table.name, former_);
  database.exec("CREATE TEMP TABLE " + changed_ + " (" + listed(key_, ", ", key_column) +
                ", PRIMARY KEY (" + listed(key_, ", ", key_column) + ")) WITHOUT ROWID");
  const auto placeholder = [](std::size_t) { return std::string("?"); };
  add_key_.emplace(database.getHandle(), "INSERT OR IGNORE INTO temp." + changed_ + " VALUES (" +
                                             listed(key_, ", ", placeholder) + ")");
  // Rows can conflict only if they are of an earlier definition, and are then never shown.
  add_row_.emplace(database.getHandle(), "INSERT OR IGNORE INTO temp." + former_ + " (" +
                                             written_columns() + ") VALUES (" +
                                             listed(written_, ", ", placeholder) + ")");
}

std::string PastTable::written_columns() const {
  return listed(written_, ", ",
                [this](std::size_t place) { return quoted_name(layout_->columns[place].name); });
}

std::string PastTable::unchanged_rows() const {
  // Without the column's affinity, the comparison can use the index of the keys.
  const auto is_same = [this](std::size_t place) {
    return "changed." + key_column(place) + " = +present." +
           quoted_name(layout_->columns[place].name);
  };
  return " FROM main." + quoted_name(name()) + " AS present WHERE NOT EXISTS (SELECT 1 FROM temp." +
         changed_ + " AS changed WHERE " + listed(key_, " AND ", is_same) + ")";
}

void PastTable::hide_present(SQLite::Database& database) const {
  const HistoryColumn& last = layout_->columns.back();
  const std::string row_id = quoted_name(last.name);
  const std::string select = last.is_row_id ? "SELECT *, " + row_id + " AS " + row_id : "SELECT *";
  database.exec("CREATE TEMP VIEW " + quoted_name(name()) + " AS " +
                (progress_.is_whole ? "" : select + unchanged_rows() + " UNION ALL ") + select +
                " FROM temp." + former_);
}

bool PastTable::is_worth_preparing() const {
  return progress_.changed_keys >= kManyChangedKeys &&
         progress_.changed_keys >= 2 * progress_.prepared_keys;
}

void PastTable::prepare_for_queries(SQLite::Database& database) {
  if (!is_worth_preparing()) return;
  const std::string most = std::to_string(progress_.changed_keys * kCopiedRowsPerChange);
  progress_.is_whole = database
                           .execAndGet("SELECT count(*) < " + most + " FROM (SELECT 1 FROM main." +
                                       quoted_name(name()) + " LIMIT " + most + ")")
                           .getInt() != 0;
  if (progress_.is_whole) {
    database.exec("INSERT OR IGNORE INTO temp." + former_ + " (" + written_columns() + ") SELECT " +
                  written_columns() + unchanged_rows());
    database.exec("DROP VIEW temp." + quoted_name(name()));
    hide_present(database);
  }
  if (std::exchange(progress_.prepared_keys, progress_.changed_keys) == 0) copy_indexes(database);
}

// Those of constraints have come with the definition. Filters and orders name only columns, so an
// index is of use up to its first expression.
void PastTable::copy_indexes(SQLite::Database& database) const {
  for (const ListedIndex& index : indexes_of(database, name())) {
    if (index.name.starts_with("sqlite_")) continue;
    std::string columns;
    for (auto parts = pragma(database, "index_xinfo", index.name); parts.executeStep();) {
      if (parts.getColumn("key").getInt() == 0 || parts.getColumn("name").isNull()) break;
      columns += (columns.empty() ? "" : ", ") + quoted_name(parts.getColumn("name").getString()) +
                 " COLLATE " + quoted_name(parts.getColumn("coll").getString()) +
                 (parts.getColumn("desc").getInt() != 0 ? " DESC" : "");
    }
    if (columns.empty()) continue;
    database.exec("CREATE INDEX temp." + quoted_name(index.name + " (former rows)") + " ON " +
                  former_ + " (" + columns + ")");
  }
}

bool PastTable::has_layout(const std::shared_ptr<const HistoryTable>& layout) {
  // Keeping the equal one spares the comparison for the other rows of its block.
  if (layout != layout_ && *layout == *layout_) layout_ = layout;
  return layout == layout_;
}

bool PastTable::note_key(const RowImage& row) {
  int position = 0;
  for (const std::size_t place : key_) add_key_->bind(++position, row.at(place));
  add_key_->run();
  const bool is_new = sqlite3_changes(sqlite3_db_handle(add_key_->handle())) != 0;
  if (is_new) ++progress_.changed_keys;
  return is_new;
}

void PastTable::note_change(const RowImage& before, const RowImage& after) {
  if (progress_.is_whole) return;
  if (!before.empty() && note_key(before)) {
    int position = 0;
    for (const std::size_t place : written_) add_row_->bind(++position, before.at(place));
    add_row_->run();
  }
  if (!after.empty()) note_key(after);
}

}  // namespace quorate
