// Turns the text of a migration into the SQL that its tool would run.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "base/sql/sql_lexer.hpp"
#include "clients/cli/migrations/migration.hpp"

namespace quorate {

// The values of Flyway's ${name}, by name.
using Placeholders = std::map<std::string, std::string, std::less<>>;

// Error, which starts with "Line": a placeholder outside of comments has no value.
Result<std::string> fill_placeholders(std::string_view sql, SqlDialect dialect,
                                      const Placeholders& values);

// Each statement stays on its line. Errors: those of check_directives(), up_section() and
// fill_placeholders().
Result<std::string> migration_script(std::string_view text, MigrationLayout layout,
                                     SqlDialect dialect, const Placeholders& placeholders);

// Goes before a script, on its first line.
inline constexpr const char* kCheckReferencesAtEnd = "PRAGMA foreign_keys = OFF; ";

// Whether a script that failed so may succeed after kCheckReferencesAtEnd. Most tools leave
// SQLite's foreign keys off, so their migrations may drop a parent before its children, or insert
// it after them.
inline bool is_reference_failure(const Error& error) {
  return error.constraint && error.constraint->kind == "foreign_key";
}

}  // namespace quorate
