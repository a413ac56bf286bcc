#include "engines/sqlite/statement/schema_reads.hpp"

#include <algorithm>
#include <initializer_list>
#include <set>
#include <vector>

#include "base/sql/sql_lexer.hpp"
#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/connection/client_schema.hpp"

namespace quorate {
namespace {

bool is_any_of(const SqlToken& token, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [&](std::string_view word) { return token.is(word); });
}

bool spells(const SqlToken& token, std::string_view name) {
  return token.text.size() <= name.size() + 2 && equal_ignoring_case(unquoted(token.text), name);
}

// Spares most statements the lexer.
bool mentions_sqlite(std::string_view sql) {
  constexpr std::string_view kWord = "sqlite";
  for (std::size_t at = sql.find('_', kWord.size()); at != std::string_view::npos;
       at = sql.find('_', at + 1)) {
    if (equal_ignoring_case(sql.substr(at - kWord.size(), kWord.size()), kWord)) return true;
  }
  return false;
}

// Takes the lexer after the name of a table.
bool has_alias(SqlLexer lexer) {
  const SqlToken next = lexer.next();
  if (next.kind != SqlToken::Kind::word)
    return next.kind == SqlToken::Kind::quoted_name || next.kind == SqlToken::Kind::text;
  return !is_any_of(next,
                    {"CROSS",     "EXCEPT",    "FULL",  "GROUP", "HAVING",  "INDEXED", "INNER",
                     "INTERSECT", "JOIN",      "LEFT",  "LIMIT", "NATURAL", "NOT",     "ON",
                     "ORDER",     "RETURNING", "RIGHT", "UNION", "USING",   "WHERE",   "WINDOW"});
}

// Takes the lexer after a name. Whether a common table expression of that name is defined here.
bool defines_expression(SqlLexer lexer) {
  const SqlToken next = lexer.next();
  return next.is("(") || (next.is("AS") && is_any_of(lexer.next(), {"(", "NOT", "MATERIALIZED"}));
}

// Follows the tokens of a statement, and knows where a FROM clause expects a table.
class FromClauses {
 public:
  bool expects_table() const { return expects_table_; }

  void pass(const SqlToken& before, const SqlToken& token) {
    const bool expected = expects_table_;
    expects_table_ = false;
    if (token.is("(")) {
      is_within_.push_back(expected);
      expects_table_ = expected;
    } else if (token.is(")")) {
      if (is_within_.size() > 1) is_within_.pop_back();
    } else if (token.is(",") || token.is("JOIN")) {
      expects_table_ = is_within_.back();
    } else if (token.is("FROM") && !is_any_of(before, {"DELETE", "DISTINCT"})) {
      is_within_.back() = true;
      expects_table_ = true;
    } else if (is_any_of(token, {"GROUP", "LIMIT", "ORDER", "RETURNING", "SELECT", "SET", "VALUES",
                                 "WHERE"}) ||
               (expected && token.is("WITH"))) {
      is_within_.back() = false;
    }
  }

 private:
  // For each open parenthesis.
  std::vector<bool> is_within_{false};
  bool expects_table_ = false;
};

std::string redirection_mark() {
  return std::string(" ") + kClientSchema;
}

}  // namespace

// The name as it was written stays in the text, as an alias or else as a comment.
std::optional<std::string> redirect_schema_reads(std::string_view sql) {
  if (!mentions_sqlite(sql)) return std::nullopt;
  std::string redirected;
  std::size_t copied = 0;
  std::set<std::string> expressions;
  FromClauses clauses;
  SqlLexer lexer(sql);
  SqlToken before;
  for (SqlToken token = lexer.next(); token; before = token, token = lexer.next()) {
    if (is_any_of(before, {"CREATE", "TEMP", "TEMPORARY"}) &&
        is_any_of(token, {"VIEW", "TRIGGER", "VIRTUAL"}))
      return std::nullopt;
    const bool is_table = clauses.expects_table();
    clauses.pass(before, token);
    const bool is_qualified = is_table && spells(token, "main") && SqlLexer(lexer).next().is(".");
    if (is_qualified) {
      lexer.next();
      token = lexer.next();
    }
    if (!spells(token, "sqlite_master") && !spells(token, "sqlite_schema")) continue;
    const std::string name = to_lower(unquoted(token.text));
    if (defines_expression(lexer)) expressions.insert(name);
    if (!is_table || (!is_qualified && expressions.contains(name))) continue;
    const std::string written(token.text);
    redirected += sql.substr(copied, lexer.offset() - written.size() - copied);
    redirected +=
        redirection_mark() + (has_alias(lexer) ? "/*" + written + "*/" : " AS " + written);
    copied = lexer.offset();
  }
  if (copied == 0) return std::nullopt;
  return redirected.append(sql.substr(copied));
}

std::string without_redirection(std::string_view name) {
  const std::string mark = redirection_mark();
  std::string restored;
  std::string_view rest = name;
  for (std::size_t at = rest.find(mark); at != std::string_view::npos; at = rest.find(mark)) {
    restored += rest.substr(0, at);
    rest.remove_prefix(at + mark.size());
    if (rest.starts_with(" AS ")) {
      rest.remove_prefix(4);
    } else if (const auto end =
                   rest.starts_with("/*") ? rest.find("*/", 2) : std::string_view::npos;
               end != std::string_view::npos) {
      restored += rest.substr(2, end - 2);
      rest.remove_prefix(end + 2);
    } else {
      restored += mark;
    }
  }
  return restored.append(rest);
}

bool is_table_list(std::string_view sql) {
  SqlLexer lexer(sql);
  SqlToken token = lexer.next();
  while (token.is(";")) token = lexer.next();
  if (!token.is("PRAGMA")) return false;
  token = lexer.next();
  if (lexer.next().is(".")) token = lexer.next();
  return spells(token, "table_list");
}

}  // namespace quorate
