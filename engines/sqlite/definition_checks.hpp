// Refuses definitions that SQLite accepts, although an index then does not fit its table, or
// statements cannot be compiled any more. Everything here throws SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/error.hpp"
#include "engines/sqlite/request_limits.hpp"
#include "engines/sqlite/statement_text.hpp"

namespace quorate {

// Must be created before ALTER TABLE runs.
class AlterCheck {
 public:
  AlterCheck(SQLite::Database& database, std::string table, std::string_view sql);

  // Must be called afterwards. Error: forbidden_sql.
  Result<void> finish() const;

 private:
  struct Definitions {
    // In lower case.
    std::set<std::string> columns;
    std::string table;
    std::vector<std::string> indexes;
  };

  Definitions read_definitions() const;
  static Result<void> check_names(const Definitions& with, const Definitions& without);
  static Result<void> check_parts(const Definitions& with, const Definitions& without);

  SQLite::Database& database_;
  const std::string table_;
  const ColumnChange change_;
  const Definitions before_;
};

// Error: forbidden_sql, if SQLite may compute an index entry or a generated column in one way when
// it writes a row, and in another way from the stored row.
Result<void> check_computed_values(SQLite::Database& database);
// The same right after a definition, if its text gives cause. At the end of the transaction, the
// harm may be done and its cause gone.
Result<void> check_new_values(SQLite::Database& database, std::string_view definition);

// Must be called after each definition, before Quorate's own SQL looks at the schema. Compiles the
// generated columns within the request's limits, because other nodes will do so without
// any. Error: limit_exceeded, or the guard's refusal.
Result<void> check_compilable(SQLite::Database& database, RequestGuard& guard,
                              std::string_view definition);

}  // namespace quorate
