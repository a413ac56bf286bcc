// Checks that the rows of a table fit a constraint that ALTER TABLE gives it. Each error is
// constraint_failed, and names a row that does not fit by its key.
//
// Everything here reads whole tables of the main database, and throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

Result<void> check_no_nulls(SQLite::Database& database, const std::string& table,
                            const std::string& column);

// Call this before the column's values are converted to `type`, which is NUMERIC, INTEGER or REAL.
// Fails if that would change a whole number, also one that is stored as text.
Result<void> check_none_rounded(SQLite::Database& database, const std::string& table,
                                const std::string& column, const std::string& type);

// Returns the expression of each CHECK that both definitions of the table have, and all rows
// satisfy.
std::vector<std::string> conditions_that_hold(SQLite::Database& database, const std::string& table,
                                              std::string_view before, std::string_view after);

Result<void> check_conditions(SQLite::Database& database, const std::string& table,
                              const std::vector<std::string>& expressions);

// For SQLite's own SET NOT NULL and ADD CHECK, which do not say what they have found. Succeeds for
// any other statement.
Result<void> check_added_constraint(SQLite::Database& database, std::string_view statement);

// The foreign keys of a table and of its children, which a new type or collation can break.
class TableReferences {
 public:
  // Call this before the change.
  TableReferences(SQLite::Database& database, std::string table);

  // Call this after it. New foreign keys, and references that led nowhere before, do not count.
  Result<void> check_none_broken(SQLite::Database& database) const;

 private:
  const std::string table_;
  // By the query that finds them, in lower case.
  std::map<std::string, std::int64_t> orphans_;
};

}  // namespace quorate
