#include "core/data/maintenance.hpp"

#include <cctype>
#include <string>
#include <string_view>

#include "core/sql/sql_gaps.hpp"

namespace quorate {
namespace {

// Returns the first characters in upper case, without blanks, comments and semicolons.
std::string beginning_of(std::string_view sql) {
  constexpr std::size_t kCharacters = 24;
  std::string text;
  for (std::size_t at = 0; at < sql.size() && text.size() < kCharacters;) {
    if (const std::size_t end = skip_gap(sql, at, SqlDialect::sqlite); end != at) {
      at = end;
    } else if (const char c = sql[at++]; c != ';') {
      text += static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    }
  }
  return text;
}

}  // namespace

bool is_maintenance(const Transaction& transaction) {
  const std::vector<Statement>& statements = transaction.statements;
  if (statements.empty() || statements.size() > 2 || statements.back().repetition) return false;
  // Most transactions are told by their parameters.
  const Statement& last = statements.back();
  if (!last.parameters.positional.empty() || !last.parameters.named.empty()) return false;
  const std::string verb = beginning_of(last.sql);
  if (verb != "VACUUM" && verb != "VACUUMMAIN" && verb != "REINDEX") return false;
  return statements.size() == 1 ||
         beginning_of(statements.front().sql).starts_with("PRAGMAAUTO_VACUUM");
}

}  // namespace quorate
