#include "engines/sqlite/schema/table_descriptions.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/request_limits.hpp"
#include "engines/sqlite/connection/authorizer.hpp"
#include "engines/sqlite/schema/indexes.hpp"
#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {
namespace {

// Returns the user's tables sorted by name, or only the named one. Leaves out shadow tables, which
// store the data of virtual tables.
std::vector<ListedTable> user_tables(SQLite::Database& database, const std::string& table) {
  std::vector<ListedTable> tables;
  if (table.empty()) {
    tables = list_tables(database.getHandle());
  } else if (auto found = find_table(database.getHandle(), table)) {
    tables.push_back(std::move(*found));
  }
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

bool has_triggers(SQLite::Database& database, const std::string& table) {
  SQLite::Statement triggers(
      database,
      "SELECT 1 FROM main.sqlite_schema WHERE type = 'trigger' AND tbl_name = ? COLLATE NOCASE");
  triggers.bind(1, table);
  return triggers.executeStep();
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
void add_references(SQLite::Database& database, TableDescription& table) {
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
    const std::optional<ListedTable> other = find_table(database.getHandle(), key.references_table);
    if (!other || key.name.empty()) continue;
    if (key.references_column.empty()) key.references_column = only_key_of(database, other->name);
    for (ColumnDescription& column : table.columns) {
      if (sqlite3_stricmp(column.name.c_str(), key.name.c_str()) != 0) continue;
      if (key.references_column.empty() || !column.references_table.empty()) continue;
      column.references_table = other->name;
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

}  // namespace

std::vector<TableDescription> describe_tables(SQLite::Database& database, const std::string& table,
                                              Deadline deadline) {
  std::vector<TableDescription> tables;
  for (ListedTable& listed : user_tables(database, table)) {
    // Each statement is too short for SQLite to check the time.
    if (std::chrono::steady_clock::now() > deadline)
      throw SQLite::Exception("interrupted", SQLITE_INTERRUPT);
    TableDescription& each =
        tables.emplace_back(TableDescription{.name = std::move(listed.name),
                                             .kind = table_kind_of(listed.type),
                                             .without_rowid = listed.without_rowid});
    const bool is_table = each.kind == TableDescription::Kind::table;
    each.columns = is_table ? describe_columns(database, each.name)
                            : columns_if_usable(database, each.name, deadline);
    if (is_table) add_references(database, each);
    each.row_id = row_id_of(database, each);
    each.has_triggers = has_triggers(database, each.name);
  }
  return tables;
}

}  // namespace quorate
