#include "engines/sqlite/schema/table_descriptions.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "base/util/ascii.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/request_limits.hpp"
#include "engines/sqlite/connection/authorizer.hpp"
#include "engines/sqlite/schema/indexes.hpp"
#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {
namespace {

// What sqlite_schema says about the tables to be described. It has no index, so each lookup would
// read all of it.
class SchemaIndex {
 public:
  // For all tables if `table` is empty.
  SchemaIndex(SQLite::Database& database, const std::string& table)
      : database_(database.getHandle()), has_all_(table.empty()) {
    if (has_all_) {
      tables_ = list_tables(database_);
    } else if (auto found = find_table(database_, table)) {
      tables_.push_back(std::move(*found));
    }
    for (const ListedTable& each : tables_) spellings_.emplace(to_lower(each.name), each.name);
    SQLite::Statement triggers(database,
                               "SELECT tbl_name FROM main.sqlite_schema WHERE type = 'trigger'");
    while (triggers.executeStep()) triggered_.insert(to_lower(triggers.getColumn(0).getString()));
  }

  const std::vector<ListedTable>& tables() const { return tables_; }
  bool has_triggers(const std::string& table) const { return triggered_.contains(to_lower(table)); }

  // Returns the name as the table's definition has it, or "" if there is no such table.
  std::string spelling_of(const std::string& table) {
    const auto [known, is_new] = spellings_.try_emplace(to_lower(table));
    if (is_new && !has_all_)
      known->second = find_table(database_, table).value_or(ListedTable{}).name;
    return known->second;
  }

 private:
  sqlite3* database_;
  bool has_all_;
  std::vector<ListedTable> tables_;
  // Both by names in lower case.
  std::map<std::string, std::string> spellings_;
  std::set<std::string> triggered_;
};

// Returns the user's tables sorted by name. Leaves out shadow tables, which store the data of
// virtual tables.
std::vector<ListedTable> user_tables(std::vector<ListedTable> tables) {
  std::erase_if(tables, [](const ListedTable& each) {
    return each.type == "shadow" || is_sqlite_object(each.name.c_str()) ||
           is_cluster_object(each.name.c_str());
  });
  std::ranges::sort(tables, {}, &ListedTable::name);
  return tables;
}

TableDescription::Kind table_kind_of(const std::string& type) {
  if (type == "view") return TableDescription::Kind::view;
  if (type == "virtual") return TableDescription::Kind::virtual_table;
  return TableDescription::Kind::table;
}

// "hidden" is 1 for hidden columns of virtual tables, and 2 or 3 for generated columns.
std::vector<ColumnDescription> describe_columns(SQLite::Database& database,
                                                const std::string& table) {
  SQLite::Statement info = pragma(database, "table_xinfo", table);
  std::vector<ColumnDescription> columns;
  while (info.executeStep()) {
    const int hidden = info.getColumn("hidden").getInt();
    ColumnDescription& column =
        columns.emplace_back(ColumnDescription{.name = info.getColumn("name").getString(),
                                               .type = info.getColumn("type").getString(),
                                               .not_null = info.getColumn("notnull").getInt() != 0,
                                               .key_position = info.getColumn("pk").getInt(),
                                               .generated = hidden >= 2,
                                               .hidden = hidden == 1});
    if (const SQLite::Column value = info.getColumn("dflt_value"); !value.isNull())
      column.default_sql = value.getString();
  }
  return columns;
}

// The column that a foreign key refers to if it names only the table; empty if there is no such
// one.
std::string only_key_of(SQLite::Database& database, const std::string& table) {
  std::string key;
  for (const ColumnDescription& column : describe_columns(database, table)) {
    if (column.key_position == 0) continue;
    if (!key.empty()) return {};
    key = column.name;
  }
  return key;
}

// Adds the foreign keys that have a single column.
void add_references(SQLite::Database& database, SchemaIndex& schema, TableDescription& table) {
  SQLite::Statement list = pragma(database, "foreign_key_list", table.name);
  // The columns of a key follow one another.
  std::vector<std::pair<int, ColumnDescription>> keys;
  while (list.executeStep()) {
    const int id = list.getColumn("id").getInt();
    if (!keys.empty() && keys.back().first == id) {
      keys.back().second.name.clear();
      continue;
    }
    keys.emplace_back(id, ColumnDescription{.name = list.getColumn("from").getString(),
                                            .type = {},
                                            .references_table = list.getColumn("table").getString(),
                                            .references_column = list.getColumn("to").getString()});
  }
  for (auto& [id, key] : keys) {
    const std::string other = schema.spelling_of(key.references_table);
    if (other.empty() || key.name.empty()) continue;
    if (key.references_column.empty()) key.references_column = only_key_of(database, other);
    for (ColumnDescription& column : table.columns) {
      if (sqlite3_stricmp(column.name.c_str(), key.name.c_str()) != 0) continue;
      if (key.references_column.empty() || !column.references_table.empty()) continue;
      column.references_table = other;
      column.references_column = key.references_column;
    }
  }
}

// Returns no columns for a view whose tables are gone, or for a virtual table whose module is
// missing. Both still exist. The same goes for a view that is too large to compile.
std::vector<ColumnDescription> columns_if_usable(SQLite::Database& database,
                                                 const std::string& name, Deadline deadline) {
  constexpr std::size_t kMaxBytes = 4UL * 1024 * 1024;
  RequestGuard guard;
  const GuardedRequest request(
      guard, {.deadline = deadline, .memory_bytes = kMaxBytes, .last_bytes = kMaxBytes / 16});
  try {
    const RequestGuard::Scope counted(guard);
    return describe_columns(database, name);
  } catch (const SQLite::Exception& exception) {
    if (guard.refusal() && guard.refusal()->code != ErrorCode::limit_exceeded)
      throw SQLite::Exception("interrupted", SQLITE_INTERRUPT);
    if (exception.getErrorCode() != SQLITE_ERROR && !guard.refusal()) throw;
    return {};
  }
}

std::string row_id_of(SQLite::Database& database, const TableDescription& table) {
  if (table.kind != TableDescription::Kind::table || table.without_rowid ||
      (table.primary_key().size() == 1 && !has_key_index(database, table.name)))
    return {};
  for (const char* name : kRowIdNames) {
    const auto has_name = [name](const ColumnDescription& column) {
      return sqlite3_stricmp(column.name.c_str(), name) == 0;
    };
    if (std::ranges::none_of(table.columns, has_name)) return name;
  }
  return {};
}

TableDescription describe_table(SQLite::Database& database, SchemaIndex& schema,
                                const ListedTable& listed, Deadline deadline) {
  TableDescription table{.name = listed.name,
                         .kind = table_kind_of(listed.type),
                         .without_rowid = listed.without_rowid};
  const bool is_table = table.kind == TableDescription::Kind::table;
  table.columns = is_table ? describe_columns(database, table.name)
                           : columns_if_usable(database, table.name, deadline);
  if (is_table) add_references(database, schema, table);
  table.row_id = row_id_of(database, table);
  table.has_triggers = schema.has_triggers(table.name);
  return table;
}

}  // namespace

std::vector<TableDescription> describe_tables(SQLite::Database& database, const std::string& table,
                                              Deadline deadline) {
  SchemaIndex schema(database, table);
  std::vector<TableDescription> tables;
  for (const ListedTable& listed : user_tables(schema.tables())) {
    // Each statement is too short for SQLite to check the time.
    if (std::chrono::steady_clock::now() > deadline)
      throw SQLite::Exception("interrupted", SQLITE_INTERRUPT);
    tables.push_back(describe_table(database, schema, listed, deadline));
  }
  return tables;
}

void check_describable(SQLite::Database& database) {
  SchemaIndex schema(database, "");
  for (const ListedTable& listed : user_tables(schema.tables())) {
    if (listed.type != "view") describe_table(database, schema, listed, Deadline::max());
  }
}

}  // namespace quorate
