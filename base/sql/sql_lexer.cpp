#include "base/sql/sql_lexer.hpp"

#include <utility>

namespace quorate {
namespace {

using TokenKind = SqlToken::Kind;

constexpr std::size_t kNowhere = std::string_view::npos;

// Each skip_...() returns the end of what begins at `at`, or `at` if there is no such thing.

char char_at(std::string_view text, std::size_t at) {
  return at < text.size() ? text[at] : '\0';
}

bool begins_name(char c) {
  return is_letter(c) || c == '_' || !is_ascii(c);
}
bool is_in_name(char c) {
  return begins_name(c) || is_digit(c) || c == '$';
}

std::size_t skip_while(std::string_view text, std::size_t at, bool (*matches)(char)) {
  while (at < text.size() && matches(text[at])) ++at;
  return at;
}

std::size_t skip_space(std::string_view text, std::size_t at) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  if (is_space(text[at])) return at + 1;
  return text.substr(at).starts_with(kByteOrderMark) ? at + kByteOrderMark.size() : at;
}

// PostgreSQL's comments nest, and must have an end.
std::size_t skip_nested_comment(std::string_view text, std::size_t begin) {
  std::size_t depth = 1;
  for (std::size_t at = begin + 2; at + 1 < text.size(); ++at) {
    const std::string_view mark = text.substr(at, 2);
    if (mark != "/*" && mark != "*/") continue;
    depth += mark == "/*" ? 1 : -1;
    ++at;
    if (depth == 0) return at + 1;
  }
  return begin;
}

std::size_t skip_comment(std::string_view text, std::size_t at, SqlDialect dialect) {
  const bool is_postgres = dialect == SqlDialect::postgres;
  const std::string_view rest = text.substr(at);
  if (rest.starts_with("--")) {
    const std::size_t end = text.find_first_of(is_postgres ? "\r\n" : "\n", at);
    return end == kNowhere ? text.size() : end + 1;
  }
  // At the very end of the text, these are two operators.
  if (!rest.starts_with("/*") || rest.size() == 2) return at;
  if (is_postgres) return skip_nested_comment(text, at);
  const std::size_t end = text.find("*/", at + 2);
  return end == kNowhere ? text.size() : end + 2;
}

// PostgreSQL's E'it\'s'.
bool has_escapes(std::string_view text, std::size_t at, SqlDialect dialect) {
  return dialect == SqlDialect::postgres && text[at] == '\'' && at != 0 &&
         lower_char(text[at - 1]) == 'e' && (at == 1 || !is_in_name(text[at - 2]));
}

// Such text goes on with the next quote, if there is only white space with a line break before it.
// Returns the place of that quote, or `at`.
std::size_t find_continuation(std::string_view text, std::size_t at) {
  std::size_t next = at;
  while (next < text.size()) {
    const std::size_t gap =
        std::max(skip_space(text, next), skip_comment(text, next, SqlDialect::postgres));
    if (gap == next) break;
    next = gap;
  }
  const bool has_break = text.substr(at, next - at).find_first_of("\r\n") != kNowhere;
  return has_break && char_at(text, next) == '\'' ? next : at;
}

// There must be a quote at `at`.
std::size_t skip_quoted(std::string_view text, std::size_t at, SqlDialect dialect) {
  const char quote = text[at] == '[' ? ']' : text[at];
  const bool is_escaped = has_escapes(text, at, dialect);
  for (std::size_t i = at + 1; i < text.size(); ++i) {
    if (is_escaped && text[i] == '\\') {
      ++i;
    } else if (text[i] == quote) {
      // Two of them are one, and not the end.
      const bool is_doubled = quote != ']' && char_at(text, i + 1) == quote;
      const std::size_t next = is_escaped && !is_doubled ? find_continuation(text, i + 1) : i + 1;
      if (!is_doubled && next == i + 1) return next;
      i = next;
    }
  }
  return text.size();
}

// PostgreSQL quotes the bodies of functions with $$ or $tag$.
std::size_t skip_dollar_quoted(std::string_view text, std::size_t at) {
  if (text[at] != '$' || is_digit(char_at(text, at + 1))) return at;
  const std::size_t close =
      skip_while(text, at + 1, [](char c) { return is_in_name(c) && c != '$'; });
  if (char_at(text, close) != '$') return at;
  const std::string_view mark = text.substr(at, close + 1 - at);
  const std::size_t end = text.find(mark, close + 1);
  return end == kNowhere ? at : end + mark.size();
}

// Letters that follow a digit belong to the number, as in 0xFF and 1_000.
std::size_t skip_number(std::string_view text, std::size_t at) {
  if (!is_digit(text[at]) && !(text[at] == '.' && is_digit(char_at(text, at + 1)))) return at;
  at = skip_while(text, at, is_digit);
  if (char_at(text, at) == '.') at = skip_while(text, at + 1, is_digit);
  if (lower_char(char_at(text, at)) == 'e') {
    const char sign = char_at(text, at + 1);
    const std::size_t exponent = at + (sign == '+' || sign == '-' ? 2 : 1);
    if (is_digit(char_at(text, exponent))) at = exponent + 1;
  }
  return text[at - 1] == '.' ? at : skip_while(text, at, is_in_name);
}

// As in Tcl, a name may have :: in it, and anything but white space in parentheses at its end.
std::size_t skip_sqlite_placeholder(std::string_view text, std::size_t at) {
  if (text[at] == '?') return skip_while(text, at + 1, is_digit);
  if (!std::string_view("$@:#").contains(text[at])) return at;
  std::size_t end = at + 1;
  bool has_name = false;
  while (is_in_name(char_at(text, end)) || text.substr(end).starts_with("::")) {
    has_name = has_name || text[end] != ':';
    end += text[end] == ':' ? 2 : 1;
  }
  // SQLite takes the colons as one bad token.
  if (!has_name) return end == at + 1 ? at : end;
  if (char_at(text, end) != '(') return end;
  end = skip_while(text, end, [](char c) { return c != ')' && !is_space(c); });
  return char_at(text, end) == ')' ? end + 1 : end;
}

// $1 is PostgreSQL's own form. The engine translates the others, but not the type in a::text.
std::size_t skip_postgres_placeholder(std::string_view text, std::size_t at) {
  const char first = text[at];
  const char second = char_at(text, at + 1);
  if (first == '?') return at + 1;
  const bool is_named = std::string_view("$@:").contains(first) && begins_name(second) &&
                        (at == 0 || text[at - 1] != ':');
  return is_named || (first == '$' && is_digit(second)) ? skip_while(text, at + 1, is_in_name) : at;
}

// Returns the kind and the end of the token that begins at `at`.
std::pair<TokenKind, std::size_t> read_token(std::string_view text, std::size_t at,
                                             SqlDialect dialect) {
  const bool is_postgres = dialect == SqlDialect::postgres;
  const char first = text[at];
  if (const std::size_t end = skip_space(text, at); end != at) return {TokenKind::space, end};
  if (begins_name(first)) return {TokenKind::word, skip_while(text, at, is_in_name)};
  if (const std::size_t end = skip_number(text, at); end != at) return {TokenKind::number, end};
  if (const std::size_t end = skip_comment(text, at, dialect); end != at)
    return {TokenKind::comment, end};
  if (first == '\'') return {TokenKind::text, skip_quoted(text, at, dialect)};
  if (first == '"' || (!is_postgres && (first == '`' || first == '[')))
    return {TokenKind::quoted_name, skip_quoted(text, at, dialect)};
  if (is_postgres) {
    if (const std::size_t end = skip_dollar_quoted(text, at); end != at)
      return {TokenKind::text, end};
    if (text.substr(at).starts_with("??")) return {TokenKind::symbol, at + 2};
  }
  const std::size_t end =
      is_postgres ? skip_postgres_placeholder(text, at) : skip_sqlite_placeholder(text, at);
  if (end != at) return {TokenKind::placeholder, end};
  return {TokenKind::symbol, at + 1};
}

}  // namespace

SqlToken SqlLexer::next_or_gap() {
  if (at_ == sql_.size()) return {};
  const auto [kind, end] = read_token(sql_, at_, dialect_);
  const std::size_t begin = std::exchange(at_, end);
  return {.kind = kind, .text = sql_.substr(begin, end - begin)};
}

SqlToken SqlLexer::next() {
  SqlToken token = next_or_gap();
  while (token.is_gap()) token = next_or_gap();
  return token;
}

SqlToken SqlLexer::next_verb() {
  SqlToken token = next();
  while (token.is(";")) token = next();
  return token;
}

}  // namespace quorate
