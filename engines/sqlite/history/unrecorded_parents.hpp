// The tables without a history that recorded tables refer to. The history notes when one of their
// keys becomes free, because an undo can no longer go by that key then.
//
// Threads: the connection's.
#pragma once

#include <SQLiteCpp/Database.h>

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "engines/sqlite/history/recorded_tables.hpp"

namespace quorate {

class UnrecordedParents {
 public:
  // Must follow each change of `recorded`. Throws SQLite::Exception.
  void refresh(SQLite::Database& database, const RecordedTables& recorded,
               const HistorySettings& settings);

  bool contains(std::string_view table) const { return keys_.contains(table); }
  // Within SQLite's pre-update hook: whether the row is deleted, or its referenced values change.
  bool frees_key(sqlite3* database, int operation, std::string_view table) const;

 private:
  void add_key(SQLite::Database& database, const std::string& parent, const std::string& column);

  // The places of each table's referenced columns.
  std::map<std::string, std::set<int>, TableNameOrder> keys_;
};

}  // namespace quorate
