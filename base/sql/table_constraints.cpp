#include "base/sql/table_constraints.hpp"

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

int nesting_of(const SqlToken& token) {
  return static_cast<int>(token.is("(")) - static_cast<int>(token.is(")"));
}

// Takes the lexer after NOT, and returns it after the rest of the constraint.
SqlLexer after_not_null(SqlLexer lexer) {
  lexer.next();
  SqlLexer further = lexer;
  const bool has_clause =
      further.next().is("ON") && further.next().is("CONFLICT") && further.next();
  return has_clause ? further : lexer;
}

}  // namespace

std::vector<std::string_view> check_expressions_of(std::string_view definition) {
  std::vector<std::string_view> expressions;
  SqlLexer lexer(definition);
  while (const SqlToken word = lexer.next()) {
    if (!word.is("CHECK")) continue;
    const SqlToken first = lexer.next();
    SqlToken last = first;
    for (int depth = nesting_of(first); depth > 0 && last; depth += nesting_of(last))
      last = lexer.next();
    if (first.is("(") && last) expressions.emplace_back(first.text.begin(), last.text.end());
  }
  return expressions;
}

std::string with_not_null_as_check(std::string_view definition,
                                   const std::function<bool(const std::string&)>& is_chosen) {
  std::string result;
  std::string column;
  bool begins_column = false;
  int depth = 0;
  SqlLexer lexer(definition);
  while (const SqlToken token = lexer.next_or_gap()) {
    if (depth == 1 && token.is("NOT") && SqlLexer(lexer).next().is("NULL") && is_chosen(column)) {
      result += "CHECK (" + quoted_name(column) + " IS NOT NULL)";
      lexer = after_not_null(lexer);
      continue;
    }
    result += token.text;
    if (token.is_gap()) continue;
    if (begins_column) column = unquoted(token.text);
    depth += nesting_of(token);
    begins_column = depth == 1 && (token.is("(") || token.is(","));
  }
  return result;
}

}  // namespace quorate
