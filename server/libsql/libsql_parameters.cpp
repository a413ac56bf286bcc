#include "server/libsql/libsql_parameters.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <utility>

namespace quorate {
namespace {

struct NumberedPlaceholder {
  // Points into the SQL text.
  std::string_view text;
  // From 1.
  std::size_t number = 0;
};

// In SQLite, $1 is a name like any other.
bool is_named_placeholder(std::string_view text, SqlDialect dialect) {
  return !text.starts_with('?') && !(dialect == SqlDialect::postgres && is_digit(text[1]));
}

// A "?", and a name that is new, get the number after the highest so far.
Result<std::vector<NumberedPlaceholder>> number_placeholders(std::string_view sql,
                                                             SqlDialect dialect,
                                                             const CoreLimits& limits) {
  std::vector<NumberedPlaceholder> placeholders;
  std::map<std::string_view, std::size_t> by_name;
  std::size_t highest = 0;
  SqlLexer lexer(sql, dialect);
  while (const SqlToken token = lexer.next()) {
    const std::string_view text = token.text;
    if (token.kind != SqlToken::Kind::placeholder || (text.size() == 1 && text != "?")) continue;
    std::size_t number = highest + 1;
    if (is_named_placeholder(text, dialect)) {
      number = by_name.emplace(text, number).first->second;
    } else if (text != "?") {
      number = 0;
      std::from_chars(text.data() + 1, text.data() + text.size(), number);
    }
    if (number == 0 || number > limits.parameters_per_statement) {
      return fail(ErrorCode::limit_exceeded, "The parameters of a statement go from 1 to " +
                                                 std::to_string(limits.parameters_per_statement) +
                                                 ".");
    }
    highest = std::max(highest, number);
    placeholders.push_back({.text = text, .number = number});
  }
  return placeholders;
}

std::vector<std::string> names_by_number(const std::vector<NumberedPlaceholder>& placeholders) {
  std::vector<std::string> names;
  for (const auto& [text, number] : placeholders) {
    names.resize(std::max(names.size(), number));
    if (names[number - 1].empty() && text != "?") names[number - 1] = text;
  }
  return names;
}

std::string with_numbers(std::string_view sql, SqlDialect dialect,
                         const std::vector<NumberedPlaceholder>& placeholders) {
  std::string numbered;
  std::size_t copied = 0;
  for (const auto& [text, number] : placeholders) {
    const auto begin = static_cast<std::size_t>(text.data() - sql.data());
    numbered += sql.substr(copied, begin - copied);
    numbered += dialect == SqlDialect::postgres ? '$' : '?';
    numbered += std::to_string(number);
    copied = begin + text.size();
  }
  return numbered.append(sql.substr(copied));
}

}  // namespace

Result<std::vector<std::string>> parameter_names(std::string_view sql, SqlDialect dialect,
                                                 const CoreLimits& limits) {
  const auto placeholders = number_placeholders(sql, dialect, limits);
  if (!placeholders) return fail(placeholders);
  return names_by_number(*placeholders);
}

Result<void> bind_names_by_position(Statement& statement, SqlDialect dialect,
                                    const CoreLimits& limits) {
  auto& [positional, named] = statement.parameters;
  if (positional.empty() || !named.empty() ||
      statement.sql.find_first_of(":@$") == std::string::npos)
    return {};
  const auto placeholders = number_placeholders(statement.sql, dialect, limits);
  if (!placeholders) return fail(placeholders);
  std::set<std::string_view> bare_names;
  bool has_numbers = false;
  for (const NumberedPlaceholder& each : *placeholders) {
    if (is_named_placeholder(each.text, dialect))
      bare_names.insert(each.text.substr(1));
    else
      has_numbers = true;
  }
  if (bare_names.empty()) return {};
  const std::vector<std::string> names = names_by_number(*placeholders);
  // The text stays as it is where possible, because it names the columns of the result. To the
  // engines, :a and @a are one parameter.
  if (has_numbers || bare_names.size() != names.size() || positional.size() != names.size()) {
    statement.sql = with_numbers(statement.sql, dialect, *placeholders);
    return {};
  }
  for (std::size_t i = 0; i < names.size(); ++i)
    named.emplace_back(names[i].substr(1), std::move(positional[i]));
  positional.clear();
  return {};
}

}  // namespace quorate
