#include "core/writing/maintenance.hpp"

#include <algorithm>
#include <string>
#include <string_view>

#include "base/sql/sql_lexer.hpp"
#include "base/util/ascii.hpp"
#include "core/commands/command.hpp"

namespace quorate {
namespace {

// Returns the first characters in upper case, without blanks, comments and semicolons.
std::string beginning_of(std::string_view sql) {
  constexpr std::size_t kCharacters = 24;
  std::string text;
  SqlLexer lexer(sql);
  for (SqlToken token = lexer.next(); token && text.size() < kCharacters; token = lexer.next()) {
    if (!token.is(";")) text += to_upper(token.text.substr(0, kCharacters));
  }
  return text;
}

bool is_schema_change(const Statement& statement) {
  SqlLexer lexer(statement.sql);
  const SqlToken verb = lexer.next_verb();
  if (!verb.is("CREATE"))
    return verb.is("ALTER") || verb.is("DROP") || verb.is("REINDEX") || verb.is("ANALYZE");
  const SqlToken kind = lexer.next();
  return !kind.is("TEMP") && !kind.is("TEMPORARY");
}

}  // namespace

bool changes_schema(const Transaction& transaction) {
  return std::ranges::any_of(transaction.statements, is_schema_change) &&
         (!transaction.rights || transaction.rights->everywhere(Access::write));
}

bool is_undo(const Transaction& transaction) {
  return first_command<UndoCommand>(transaction) != nullptr;
}

bool is_maintenance(const Transaction& transaction) {
  // Other statements have run before it.
  if (is_continuation(transaction)) return false;
  const std::vector<Statement>& statements = transaction.statements;
  if (has_commands(transaction)) {
    return statements.size() == 1 &&
           (is_undo(transaction) || first_command<volume::VolumeStep>(transaction) != nullptr) &&
           (!transaction.rights || transaction.rights->everywhere(Access::write));
  }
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
