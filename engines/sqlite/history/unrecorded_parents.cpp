#include "engines/sqlite/history/unrecorded_parents.hpp"

#include <sqlite3.h>

#include <algorithm>

#include "base/util/ascii.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/raw_statement.hpp"

namespace quorate {
namespace {

// Stands for a virtual column, whose values the hook cannot read.
constexpr int kUnreadablePlace = -1;

}  // namespace

void UnrecordedParents::refresh(SQLite::Database& database, const RecordedTables& recorded,
                                const HistorySettings& settings) {
  keys_.clear();
  if (settings.all_since) return;
  for (const auto& [name, table] : recorded.all()) {
    for (auto keys = pragma(database, "foreign_key_list", name); keys.executeStep();) {
      const std::string parent = keys.getColumn("table").getString();
      if (!settings.since(parent)) add_key(database, parent, keys.getColumn("to").getString());
    }
  }
}

// An empty `column` stands for the primary key.
void UnrecordedParents::add_key(SQLite::Database& database, const std::string& parent,
                                const std::string& column) {
  std::set<int>& places = keys_[parent];
  for (auto columns = pragma(database, "table_xinfo", parent); columns.executeStep();) {
    if (column.empty() ? columns.getColumn("pk").getInt() == 0
                       : !equal_ignoring_case(columns.getColumn("name").getString(), column))
      continue;
    const bool is_virtual = columns.getColumn("hidden").getInt() == kVirtualColumn;
    places.insert(is_virtual ? kUnreadablePlace : columns.getColumn("cid").getInt());
  }
}

bool UnrecordedParents::frees_key(sqlite3* database, int operation, std::string_view table) const {
  const auto found = keys_.find(table);
  if (operation == SQLITE_INSERT || found == keys_.end()) return false;
  const auto may_differ = [database](int place) {
    sqlite3_value* before = nullptr;
    sqlite3_value* after = nullptr;
    return place == kUnreadablePlace ||
           sqlite3_preupdate_old(database, place, &before) != SQLITE_OK ||
           sqlite3_preupdate_new(database, place, &after) != SQLITE_OK ||
           view_of(before) != view_of(after);
  };
  return operation == SQLITE_DELETE || std::ranges::any_of(found->second, may_differ);
}

}  // namespace quorate
