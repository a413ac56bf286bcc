// The tables whose rows are recorded, as a connection's schema defines them. SQLite's hook may not
// run SQL, so all of this is looked up before a statement runs.
//
// Threads: the connection's. Everything here throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/history/history_block.hpp"
#include "core/history/history_settings.hpp"
#include "engines/sqlite/schema/table_list.hpp"
#include "engines/sqlite/values/affinity.hpp"

namespace quorate {

struct RecordedTable {
  // A column of the layout, apart from the row id.
  struct Source {
    // Among all of the table's columns.
    int place = 0;
    Affinity affinity = Affinity::blob;
    // Empty if it has none.
    std::string default_sql = {};
    // Set when first needed: see read_added_default().
    mutable std::optional<Value> added_default = {};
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

  // The same, if all that has happened since is that tables, indexes, views or triggers were
  // created, none of them virtual. It reads only those.
  std::vector<std::string> add_created(SQLite::Database& database, const HistorySettings& settings);

  // The ordinary tables that the last refresh() has missed. It is only right if no more than one
  // statement has run since the refresh before. Valid until the next one.
  const std::vector<TableMove>& moves() const { return moves_; }

  // Takes the name as it is spelled in the definition. Returns null if it is not recorded.
  const RecordedTable* find(std::string_view table) const;
  const auto& all() const { return tables_; }
  // Returns the virtual table that keeps its data in this table, or else the table itself.
  std::string_view owner_of(std::string_view table) const;

 private:
  // All tables, and whether each can have a history.
  using Listed = std::map<std::string, bool, std::less<>>;

  void find_moves();

  // The highest row id in sqlite_schema.
  std::int64_t last_definition_ = 0;
  Listed listed_;
  Listed listed_before_;
  std::vector<TableMove> moves_;
  std::map<std::string, RecordedTable, std::less<>> tables_;
  std::map<std::string, std::string, std::less<>> owners_;
};

}  // namespace quorate
