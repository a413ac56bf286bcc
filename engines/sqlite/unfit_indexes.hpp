// Refuses definitions that SQLite accepts, although an index then does not fit its table.
// Everything here throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <string>
#include <vector>

#include "core/error.hpp"

namespace quorate {

// Must be created before ALTER TABLE runs.
class AlterCheck {
 public:
  AlterCheck(SQLite::Database& database, std::string table);

  // Must be called afterwards. Error: forbidden_sql.
  Result<void> finish() const;

 private:
  SQLite::Database& database_;
  const std::string table_;
  const std::size_t columns_;
  const std::vector<std::string> instructions_;
};

// Error: forbidden_sql, if an index may build JSON from a STORED generated column. SQLite computes
// such an entry in one way to insert it, and in another way to delete it.
Result<void> check_json_indexes(SQLite::Database& database);

}  // namespace quorate
