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

#include "core/util/error.hpp"

namespace quorate {

Result<void> check_no_nulls(SQLite::Database& database, const std::string& table,
                            const std::string& column);

// Call this before the column's values are converted to `type`, which is NUMERIC, INTEGER or REAL.
// Fails if that would change a whole number, also one that is stored as text.
Result<void> check_none_rounded(SQLite::Database& database, const std::string& table,
                                const std::string& column, const std::string& type);

// Evaluates each CHECK in `definition`, which is that of the table or of one column.
Result<void> check_conditions(SQLite::Database& database, const std::string& table,
                              std::string_view definition);

// For SQLite's own SET NOT NULL and ADD CHECK, which do not say what they have found. Succeeds for
// any other statement.
Result<void> check_added_constraint(SQLite::Database& database, std::string_view statement);

// The foreign keys that a change of a table can break.
class TableReferences {
 public:
  // Call this before the change. With `changes_values`, it converts values or compares them
  // differently, which concerns the table's children and its present foreign keys, too.
  TableReferences(SQLite::Database& database, std::string table, bool changes_values);

  // Call this after it. References that led nowhere before do not count.
  Result<void> check_none_broken(SQLite::Database& database) const;

 private:
  const std::string table_;
  const bool changes_values_;
  // By the query that finds them, in lower case. 0 unless `changes_values_`.
  std::map<std::string, std::int64_t> orphans_;
};

}  // namespace quorate
