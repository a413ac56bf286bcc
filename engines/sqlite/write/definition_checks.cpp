#include "engines/sqlite/write/definition_checks.hpp"

#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/statement_text.hpp"

namespace quorate {
namespace {

// Returns the kinds of the table's columns, as in pragmas.hpp.
std::vector<int> column_kinds_of(SQLite::Database& database, const std::string& table) {
  std::vector<int> kinds;
  for (SQLite::Statement info = pragma(database, "table_xinfo", table); info.executeStep();)
    kinds.push_back(info.getColumn("hidden").getInt());
  return kinds;
}

// Ignores errors. If a limit is reached, the guard knows.
void compile(SQLite::Database& database, RequestGuard& guard, const std::string& sql) {
  const RequestGuard::Scope counted(guard);
  sqlite3_stmt* statement = nullptr;
  sqlite3_prepare_v2(database.getHandle(), sql.c_str(), -1, &statement, nullptr);
  sqlite3_finalize(statement);
}

// Returns the condition for the rows of sqlite_master that the definition may have changed.
std::string changed_rows_of(std::string_view definition) {
  if (!SqlLexer(definition).next().is("CREATE")) return "1";
  return "rowid = (SELECT rowid FROM main.sqlite_master WHERE type = 'table' AND name <> "
         "'sqlite_sequence' ORDER BY rowid DESC LIMIT 1)";
}

Result<void> check_virtual_columns(SQLite::Database& database, RequestGuard& guard,
                                   std::string_view definition) {
  // An expression has up to 1,000 levels, and SQLite puts that of a VIRTUAL column in its place. It
  // allocates nothing meanwhile, so the guard cannot stop it.
  constexpr std::ptrdiff_t kFewVirtualColumns = 8;
  constexpr std::size_t kMaxDefinitionTokens = 12'000;
  SQLite::Statement candidates(database,
                               "SELECT name, sql FROM main.sqlite_master WHERE rootpage > 0 AND "
                               "type = 'table' AND sql LIKE '%AS%(%AS%(%' AND " +
                                   changed_rows_of(definition));
  while (candidates.executeStep()) {
    const std::string table = candidates.getColumn(0).getString();
    const auto virtual_columns =
        std::ranges::count(column_kinds_of(database, table), kVirtualColumn);
    if (virtual_columns > kFewVirtualColumns &&
        count_tokens(candidates.getColumn(1).getText()) > kMaxDefinitionTokens) {
      return fail(ErrorCode::limit_exceeded,
                  "The definition of " + table + " is too long for so many VIRTUAL columns.");
    }
    if (virtual_columns > 1) compile(database, guard, "SELECT * FROM main." + quoted_name(table));
  }
  return {};
}

}  // namespace

Result<void> check_compilable(SQLite::Database& database, RequestGuard& guard,
                              std::string_view definition) {
  if (may_generate_columns(definition)) {
    if (auto fits = check_virtual_columns(database, guard, definition); !fits) return fits;
  }
  if (guard.refusal()) return std::unexpected(*guard.refusal());
  return {};
}

}  // namespace quorate
