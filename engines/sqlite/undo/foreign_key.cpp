#include "engines/sqlite/undo/foreign_key.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <map>
#include <utility>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/schema/table_list.hpp"
#include "protocol/sql/rights.hpp"

namespace quorate {
namespace {

struct ComparedColumn {
  std::string affinity;
  std::string collation;
};

// INTEGER and REAL compare as NUMERIC does.
// https://sqlite.org/datatype3.html#determination_of_column_affinity
std::string comparing_affinity(const std::string& type, bool is_strict) {
  if (type.contains("INT")) return "NUMERIC";
  if (type.contains("CHAR") || type.contains("CLOB") || type.contains("TEXT")) return "TEXT";
  return type.empty() || type.contains("BLOB") || (is_strict && type == "ANY") ? "BLOB" : "NUMERIC";
}

std::optional<ComparedColumn> compared_column(SQLite::Database& database, const ListedTable& table,
                                              const std::string& column) {
  const char* type = nullptr;
  const char* collation = nullptr;
  if (sqlite3_table_column_metadata(database.getHandle(), "main", table.name.c_str(),
                                    column.c_str(), &type, &collation, nullptr, nullptr,
                                    nullptr) != SQLITE_OK)
    return std::nullopt;
  return ComparedColumn{
      .affinity = comparing_affinity(to_upper(type == nullptr ? "" : type), table.is_strict),
      .collation = collation == nullptr ? "BINARY" : collation};
}

// Returns false if the key does not fit the parent.
bool complete_key(SQLite::Database& database, const ListedTable& child, const ListedTable& parent,
                  ForeignKey& key) {
  if (key.parts.front().parent.empty()) {
    for (auto columns = pragma(database, "table_xinfo", parent.name); columns.executeStep();) {
      const std::size_t position = columns.getColumn("pk").getUInt();
      if (position > key.parts.size()) return false;
      if (position != 0) key.parts[position - 1].parent = columns.getColumn("name").getString();
    }
  }
  for (ForeignKey::Part& part : key.parts) {
    const std::optional<ComparedColumn> to = compared_column(database, parent, part.parent);
    const std::optional<ComparedColumn> from = compared_column(database, child, part.child);
    if (!to || !from) return false;
    part.affinity = to->affinity;
    part.collation = to->collation;
    key.has_same_affinities &= from->affinity == to->affinity;
  }
  return true;
}

std::map<int, ForeignKey> declared_keys(SQLite::Database& database, const std::string& table) {
  std::map<int, ForeignKey> keys;
  for (auto parts = pragma(database, "foreign_key_list", table); parts.executeStep();) {
    ForeignKey& key = keys[parts.getColumn("id").getInt()];
    key.child = table;
    key.parent = parts.getColumn("table").getString();
    key.parts.push_back({.child = parts.getColumn("from").getString(),
                         .parent = parts.getColumn("to").getString()});
  }
  return keys;
}

}  // namespace

std::string ForeignKey::matches() const {
  std::string terms = "1";
  for (const Part& part : parts)
    terms += " AND p." + quoted_name(part.parent) + " = +t." + quoted_name(part.child);
  return terms;
}

std::string ForeignKey::dangles() const {
  std::string has_values = "1";
  for (const Part& part : parts) has_values += " AND t." + quoted_name(part.child) + " IS NOT NULL";
  if (parts.front().parent.empty()) return has_values;
  return has_values + " AND NOT EXISTS (SELECT 1 FROM main." + quoted_name(parent) +
         " AS p WHERE " + matches() + ")";
}

std::vector<ForeignKey> list_foreign_keys(SQLite::Database& database) {
  std::map<std::string, ListedTable, TableNameOrder> tables;
  for (const ListedTable& table : list_tables(database.getHandle())) {
    if (table.type == "table") tables.emplace(table.name, table);
  }
  std::vector<ForeignKey> keys;
  for (const auto& [name, table] : tables) {
    for (auto& [id, key] : declared_keys(database, name)) {
      const auto parent = tables.find(key.parent);
      if (parent == tables.end()) key.parts.front().parent.clear();
      if (parent == tables.end() || complete_key(database, table, parent->second, key))
        keys.push_back(std::move(key));
    }
  }
  return keys;
}

}  // namespace quorate
