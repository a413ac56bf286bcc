#include "engines/sqlite/base/statement_text.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "base/sql/sql_lexer.hpp"
#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

// Returns a name without its quotes, in lower case.
std::string lower_name(const SqlToken& token) {
  return to_lower(unquoted(token.text));
}

// Quorate knows no PRAGMA that takes a fraction.
bool is_pragma_value(const SqlToken& token) {
  using Kind = SqlToken::Kind;
  return token.kind == Kind::word || token.kind == Kind::text || token.kind == Kind::quoted_name ||
         (token.kind == Kind::number && token.text.find_first_of(".+-") == std::string_view::npos);
}

StatementKind kind_of_verb(const SqlToken& verb) {
  static constexpr std::array<std::pair<std::string_view, StatementKind>, 8> kVerbs{{
      {"SELECT", StatementKind::read},
      {"INSERT", StatementKind::insert},
      {"UPDATE", StatementKind::update},
      {"DELETE", StatementKind::remove},
      {"REPLACE", StatementKind::insert},
      {"VALUES", StatementKind::read},
      {"EXPLAIN", StatementKind::read},
      {"PRAGMA", StatementKind::read},
  }};
  for (const auto& [name, kind] : kVerbs) {
    if (verb.is(name)) return kind;
  }
  return StatementKind::other;
}

SqlToken first_word(SqlLexer& lexer) {
  SqlToken word = lexer.next();
  while (word.is(";")) word = lexer.next();
  return word;
}

}  // namespace

bool is_alter_table(std::string_view sql) {
  SqlLexer lexer(sql);
  return first_word(lexer).is("ALTER");
}

bool is_savepoint(std::string_view sql) {
  SqlLexer lexer(sql);
  return first_word(lexer).is("SAVEPOINT");
}

bool is_vacuum(std::string_view sql) {
  SqlLexer lexer(sql);
  if (!first_word(lexer).is("VACUUM")) return false;
  SqlToken word = lexer.next();
  if (lower_name(word) == "main") word = lexer.next();
  while (word.is(";")) word = lexer.next();
  return !word;
}

std::optional<Pragma> pragma_of(std::string_view sql) {
  SqlLexer lexer(sql);
  if (!first_word(lexer).is("PRAGMA")) return std::nullopt;
  Pragma pragma{.name = lower_name(lexer.next()), .value = {}};
  SqlToken word = lexer.next();
  if (word.is(".") && pragma.name == "main") {
    pragma.name = lower_name(lexer.next());
    word = lexer.next();
  }
  if (const bool is_call = word.is("("); is_call || word.is("=")) {
    word = lexer.next();
    if (word.is("=")) word = lexer.next();
    pragma.value = word.is("-") ? "-" : "";
    if (word.is("-") || word.is("+")) word = lexer.next();
    if (!is_pragma_value(word)) return std::nullopt;
    *pragma.value += lower_name(word);
    if (is_call && !lexer.next().is(")")) return std::nullopt;
    word = lexer.next();
  }
  while (word.is(";")) word = lexer.next();
  return word ? std::nullopt : std::optional(std::move(pragma));
}

StatementKind kind_of(std::string_view sql) {
  SqlLexer lexer(sql);
  SqlToken word = first_word(lexer);
  if (!word.is("WITH")) return kind_of_verb(word);
  // The verb is the first word, other than AS, that directly follows the closing parenthesis of a
  // common table expression.
  int depth = 0;
  SqlToken before;
  for (word = lexer.next(); word; before = word, word = lexer.next()) {
    if (depth == 0 && before.is(")") && kind_of_verb(word) != StatementKind::other)
      return kind_of_verb(word);
    if (word.is("(")) ++depth;
    if (word.is(")")) --depth;
  }
  return StatementKind::other;
}

std::size_t comparisons_of(std::string_view sql) {
  static constexpr std::array<std::string_view, 9> kAggregates{
      "AVG", "COUNT", "GROUP_CONCAT", "JSON_GROUP_ARRAY", "JSON_GROUP_OBJECT", "MAX",
      "MIN", "SUM",   "TOTAL"};
  SqlLexer lexer(sql);
  // For each open parenthesis, whether its commas separate terms that SQLite compares.
  std::vector<bool> is_counted{false};
  std::size_t words = 0;
  std::size_t terms = 0;
  std::size_t aggregates = 0;
  // Without a SELECT, min() and max() are not aggregates.
  bool has_select = false;
  for (SqlToken word = lexer.next(); word; word = lexer.next(), ++words) {
    if (word.is("(")) {
      is_counted.push_back(false);
    } else if (word.is(")")) {
      if (is_counted.size() > 1) is_counted.pop_back();
    } else if (word.is(",")) {
      if (is_counted.back()) ++terms;
    } else if (word.is("SELECT")) {
      has_select = true;
      is_counted.back() = false;
    } else if (word.is("BY") || word.is("DISTINCT")) {
      is_counted.back() = true;
      ++terms;
    } else if (std::ranges::any_of(kAggregates,
                                   [&](std::string_view name) { return word.is(name); })) {
      ++aggregates;
    }
  }
  return (terms + (has_select ? aggregates : 0)) * words;
}

bool may_generate_columns(std::string_view sql) {
  SqlLexer lexer(sql);
  SqlToken before;
  for (SqlToken word = lexer.next(); word; before = word, word = lexer.next()) {
    if (word.is("(") && before.is("AS")) return true;
  }
  return false;
}

TableOptions options_of(std::string_view definition) {
  TableOptions options;
  SqlLexer lexer(definition);
  for (SqlToken word = lexer.next(); word; word = lexer.next()) {
    if (word.is(")")) options = {};
    options.without_rowid |= word.is("WITHOUT");
    options.is_strict |= word.is("STRICT");
  }
  return options;
}

std::string module_of(std::string_view definition) {
  SqlLexer lexer(definition);
  for (SqlToken word = lexer.next(); word; word = lexer.next()) {
    if (word.is("USING")) return lower_name(lexer.next());
  }
  return {};
}

std::string content_of(std::string_view definition) {
  SqlLexer lexer(definition);
  SqlToken before;
  for (SqlToken word = lexer.next(); word; word = lexer.next()) {
    if (word.is("=") && before.is("CONTENT")) return lower_name(lexer.next());
    before = word;
  }
  return {};
}

std::size_t count_tokens(std::string_view sql) {
  std::size_t tokens = 0;
  for (SqlLexer lexer(sql); lexer.next();) ++tokens;
  return tokens;
}

bool is_blank(std::string_view sql) {
  SqlLexer lexer(sql);
  for (SqlToken token = lexer.next(); token; token = lexer.next()) {
    if (!token.is(";")) return false;
  }
  return true;
}

}  // namespace quorate
