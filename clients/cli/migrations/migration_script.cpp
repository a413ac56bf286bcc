#include "clients/cli/migrations/migration_script.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "base/text/line_ends.hpp"
#include "base/util/quoting.hpp"
#include "clients/cli/migrations/migration_directives.hpp"
#include "clients/cli/migrations/migration_sections.hpp"

namespace quorate {
namespace {

// Drizzle sends what lies between two of these by itself, so it needs no semicolon.
std::string without_breakpoints(std::string sql) {
  constexpr std::string_view kBreakpoint = "--> statement-breakpoint";
  for (std::size_t at = sql.find(kBreakpoint); at < sql.size(); at = sql.find(kBreakpoint, at))
    sql.replace(at, kBreakpoint.size(), kBreakpoint.size(), ' ')[at] = ';';
  return sql;
}

bool is_in_comment(std::string_view sql, std::size_t place, SqlDialect dialect) {
  SqlLexer lexer(sql, dialect);
  SqlToken token;
  while (lexer.offset() <= place) token = lexer.next_or_gap();
  return token.is_gap();
}

// Whether the script replaces a table with a new one of its name, and has not set foreign keys
// before.
bool rebuilds_table_unguarded(std::string_view sql) {
  // The tables that were dropped or renamed, and so have left their names free.
  std::set<std::string> gone;
  bool is_rebuilt = false;
  bool has_drop = false;
  std::array<SqlToken, 3> last;
  SqlLexer lexer(sql);
  while (const SqlToken token = lexer.next()) {
    if (token.is("FOREIGN_KEYS") && last[2].is("PRAGMA") && !has_drop) return false;
    if (token.is("IF") || token.is("NOT") || token.is("EXISTS") || token.is("main") ||
        token.is("."))
      continue;
    const auto name_in = [](const SqlToken& name) {
      return to_lower(name.kind == SqlToken::Kind::word ? name.text : unquoted(name.text));
    };
    const auto follows = [&last](const char* first, const char* second) {
      return last[1].is(first) && last[2].is(second);
    };
    if (follows("DROP", "TABLE")) {
      gone.insert(name_in(token));
      has_drop = true;
    } else if (follows("RENAME", "TO")) {
      is_rebuilt = is_rebuilt || gone.contains(name_in(token));
      if (last[0]) gone.insert(name_in(last[0]));
    } else if (follows("CREATE", "TABLE")) {
      is_rebuilt = is_rebuilt || gone.contains(name_in(token));
    }
    last = {last[1], last[2], token};
  }
  return is_rebuilt && has_drop;
}

}  // namespace

Result<std::string> fill_placeholders(std::string_view sql, SqlDialect dialect,
                                      const Placeholders& values) {
  std::string filled;
  std::size_t copied = 0;
  for (std::size_t at = sql.find("${"); at < sql.size(); at = sql.find("${", at + 2)) {
    const std::size_t end = sql.find_first_of("}$\n", at + 2);
    if (end == std::string_view::npos || sql[end] != '}') continue;
    const std::string name(sql.substr(at + 2, end - at - 2));
    if (const auto value = values.find(name); value != values.end()) {
      filled.append(sql.substr(copied, at - copied)).append(value->second);
      copied = end + 1;
    } else if (!is_in_comment(sql, at, dialect)) {
      std::string message = "Line " + std::to_string(count_line_ends(sql.substr(0, at)) + 1);
      message.append(": Flyway's placeholder ${").append(name).append("} has no value. ");
      message.append("Give it with --placeholder ").append(name).append("=VALUE.");
      return fail(ErrorCode::malformed_request, message);
    }
  }
  return filled.append(sql.substr(copied));
}

Result<std::string> migration_script(std::string_view text, MigrationLayout layout,
                                     SqlDialect dialect, const Placeholders& placeholders) {
  if (auto understood = check_directives(text, dialect); !understood) return fail(understood);
  const Headings headings =
      layout == MigrationLayout::plain ? Headings::divide : Headings::are_comments;
  Result<std::string> sql = up_section(text, dialect, headings);
  if (sql && layout == MigrationLayout::flyway)
    sql = fill_placeholders(*sql, dialect, placeholders);
  if (sql && layout == MigrationLayout::drizzle) sql = without_breakpoints(std::move(*sql));
  // Such a script was written for SQLite's default, under which foreign keys do not act. Here they
  // do, so DROP TABLE would delete the rows that refer to the table.
  if (sql && dialect == SqlDialect::sqlite && rebuilds_table_unguarded(*sql))
    sql->insert(0, kCheckReferencesAtEnd);
  return sql;
}

}  // namespace quorate
