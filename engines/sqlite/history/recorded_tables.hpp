// The tables whose rows are recorded, as a connection's schema defines them. SQLite's hook may not
// run SQL, so all of this is looked up before a statement runs.
//
// Threads: the connection's. Everything here throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/history/history_block.hpp"
#include "core/history/history_settings.hpp"
#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {

struct RecordedTable {
  // A column of the layout, apart from the row id.
  struct Source {
    // Among all of the table's columns.
    int place = 0;
    // SQLite stores whole numbers in it as integers, but reads them as reals.
    bool is_real = false;
  };

  std::string sql;
  std::shared_ptr<const HistoryTable> layout;
  std::vector<Source> sources;
};

// Whether the table can have a history: it is an ordinary table of the user.
bool can_have_history(const ListedTable& table);

// Describes an ordinary table, whether or not it has a history. `sql` is left empty.
RecordedTable describe_for_history(SQLite::Database& database, const ListedTable& table);

class RecordedTables {
 public:
  // Reads the schema again. Returns the names of the tables that are new, different or gone.
  std::vector<std::string> refresh(SQLite::Database& database, const HistorySettings& settings);

  // Takes the name as it is spelled in the definition. Returns null if it is not recorded.
  const RecordedTable* find(std::string_view table) const;
  const auto& all() const { return tables_; }
  // Returns the virtual table that keeps its data in this table, or else the table itself.
  std::string_view owner_of(std::string_view table) const;

 private:
  std::map<std::string, RecordedTable, std::less<>> tables_;
  std::map<std::string, std::string, std::less<>> owners_;
};

}  // namespace quorate
