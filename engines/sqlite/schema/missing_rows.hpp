// Rows that foreign keys refer to, but that do not exist. A database from elsewhere may have such
// references, and they must not fail every later transaction that checks all foreign keys.
//
// Everything here may throw SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <string>
#include <unordered_map>

#include "base/util/error.hpp"

namespace quorate {

class MissingRows {
 public:
  // Notes the references that lead nowhere now.
  explicit MissingRows(SQLite::Database& database);

  // Checks that there are no new ones. They are told by their values, because a rebuilt table has
  // other row ids, and its copy another name. Error: constraint_failed.
  Result<void> check_none_added(SQLite::Database& database) const;

 private:
  // By the hash of a key and of the table at either end: how many rows of one table refer to it.
  std::unordered_map<std::size_t, std::int64_t> known_;
};

}  // namespace quorate
