#include "engines/sqlite/history/recorded_tables.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <set>
#include <utility>

#include "base/util/ascii.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/statement_text.hpp"
#include "engines/sqlite/connection/authorizer.hpp"
#include "engines/sqlite/schema/indexes.hpp"

namespace quorate {
namespace {

std::string collation_of(SQLite::Database& database, const std::string& table,
                         const std::string& column) {
  const char* collation = nullptr;
  sqlite3_table_column_metadata(database.getHandle(), "main", table.c_str(), column.c_str(),
                                nullptr, &collation, nullptr, nullptr, nullptr);
  return collation == nullptr ? "BINARY" : to_upper(collation);
}

// If columns have taken all three names, SQL cannot reach the row id, but it still tells rows
// apart.
std::string free_row_id_name(const std::set<std::string, TableNameOrder>& taken) {
  for (const char* name : kRowIdNames) {
    if (!taken.contains(name)) return name;
  }
  std::string name = "_rowid_";
  while (taken.contains(name)) name += '_';
  return name;
}

}  // namespace

bool can_have_history(const ListedTable& table) {
  const char* const name = table.name.c_str();
  return table.type == "table" && !is_cluster_object(name) && !is_sqlite_object(name);
}

RecordedTable describe_for_history(SQLite::Database& database, const ListedTable& table) {
  HistoryTable layout{.name = table.name, .is_strict = table.is_strict};
  RecordedTable recorded;
  std::set<std::string, TableNameOrder> names;
  for (auto columns = pragma(database, "table_xinfo", table.name); columns.executeStep();) {
    const std::string name = columns.getColumn("name").getString();
    const int kind = columns.getColumn("hidden").getInt();
    names.insert(name);
    if (kind == kVirtualColumn) continue;
    layout.columns.push_back({.name = name,
                              .type = columns.getColumn("type").getString(),
                              .collation = collation_of(database, table.name, name),
                              .key_position = columns.getColumn("pk").getUInt(),
                              .is_generated = kind == kStoredColumn});
    recorded.sources.push_back(
        {.place = columns.getColumn("cid").getInt(),
         .affinity = affinity_of(layout.columns.back().type, table.is_strict),
         .default_sql = columns.getColumn("dflt_value").getString()});
  }
  const bool has_key = std::ranges::any_of(layout.columns, &HistoryColumn::key_position);
  if (!table.without_rowid && (!has_key || has_key_index(database, table.name)))
    layout.columns.push_back(
        {.name = free_row_id_name(names), .type = "INTEGER", .is_row_id = true});
  recorded.layout = std::make_shared<const HistoryTable>(std::move(layout));
  return recorded;
}

std::vector<std::string> RecordedTables::refresh(SQLite::Database& database,
                                                 const HistorySettings& settings) {
  std::map<std::string, RecordedTable, std::less<>> found;
  std::vector<std::string> changed;
  owners_.clear();
  moves_.clear();
  listed_before_ = std::exchange(listed_, {});
  if (settings.is_on()) {
    std::map<std::string, std::string, std::less<>> definitions;
    RawStatement rows(database.getHandle(),
                      "SELECT name, sql FROM main.sqlite_schema WHERE type = 'table'");
    while (rows.step()) {
      if (settings.since(rows.bytes(0))) definitions.emplace(rows.bytes(0), rows.bytes(1));
    }
    last_definition_ = database.execAndGet("SELECT max(rowid) FROM main.sqlite_schema").getInt64();
    for (const ListedTable& table : list_tables(database.getHandle())) {
      listed_.emplace(table.name, can_have_history(table));
      if (!table.owner.empty()) owners_.emplace(table.name, table.owner);
      const auto sql = definitions.find(table.name);
      if (sql == definitions.end() || !can_have_history(table)) continue;
      const RecordedTable* const known = find(table.name);
      const bool is_same = known != nullptr && known->sql == sql->second;
      if (!is_same) changed.push_back(table.name);
      RecordedTable& recorded = found[table.name];
      recorded = is_same ? *known : describe_for_history(database, table);
      recorded.sql = std::move(sql->second);
    }
  }
  for (const auto& [name, table] : tables_) {
    if (!found.contains(name)) changed.insert(changed.begin(), name);
  }
  find_moves();
  tables_ = std::move(found);
  return changed;
}

std::vector<std::string> RecordedTables::add_created(SQLite::Database& database,
                                                     const HistorySettings& settings) {
  std::vector<std::string> added;
  moves_.clear();
  RawStatement rows(database.getHandle(),
                    "SELECT rowid, name, sql FROM main.sqlite_schema "
                    "WHERE rowid > ? AND type = 'table' ORDER BY rowid");
  rows.bind(1, last_definition_);
  while (rows.step()) {
    last_definition_ = sqlite3_column_int64(rows.handle(), 0);
    const std::string name(rows.bytes(1));
    const TableOptions options = options_of(rows.bytes(2));
    // Finding a table reads the whole schema.
    const std::optional<ListedTable> table =
        is_shadow_table(database.getHandle(), name)
            ? find_table(database.getHandle(), name)
            : ListedTable{.name = name,
                          .type = "table",
                          .without_rowid = options.without_rowid,
                          .is_strict = options.is_strict};
    if (!table) continue;
    listed_.emplace(table->name, can_have_history(*table));
    if (!table->owner.empty()) owners_.emplace(table->name, table->owner);
    if (!settings.since(table->name) || !can_have_history(*table)) continue;
    RecordedTable& recorded = tables_[table->name] = describe_for_history(database, *table);
    recorded.sql = rows.bytes(2);
    added.push_back(table->name);
  }
  return added;
}

// Only a rename takes one ordinary table away and brings another in a single statement.
void RecordedTables::find_moves() {
  std::optional<std::string_view> added;
  for (const auto& [name, is_ordinary] : listed_) {
    if (is_ordinary && !listed_before_.contains(name)) added = name;
  }
  for (const auto& [name, was_ordinary] : listed_before_) {
    const auto now = listed_.find(name);
    if (!was_ordinary || (now != listed_.end() && now->second)) continue;
    moves_.push_back({.from = name,
                      .to = now == listed_.end() ? added : std::nullopt,
                      .is_recorded = tables_.contains(name)});
  }
}

const RecordedTable* RecordedTables::find(std::string_view table) const {
  const auto found = tables_.find(table);
  return found == tables_.end() ? nullptr : &found->second;
}

std::string_view RecordedTables::owner_of(std::string_view table) const {
  const auto found = owners_.find(table);
  return found == owners_.end() ? table : found->second;
}

}  // namespace quorate
