#include "core/sql/sql_gaps.hpp"

#include <algorithm>
#include <cctype>

namespace quorate {
namespace {

bool is_space(char c) {
  return std::isspace(static_cast<unsigned char>(c)) != 0;
}
bool is_word(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '$' ||
         static_cast<unsigned char>(c) >= 0x80;
}

// PostgreSQL's comments nest, and must have an end.
std::size_t skip_comment(std::string_view text, std::size_t begin, SqlDialect dialect) {
  if (dialect == SqlDialect::sqlite) {
    const std::size_t end = text.find("*/", begin + 2);
    return end == std::string_view::npos ? text.size() : end + 2;
  }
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

// PostgreSQL's E'it\'s'.
bool has_escapes(std::string_view text, std::size_t at, SqlDialect dialect) {
  return dialect == SqlDialect::postgres && text[at] == '\'' && at != 0 &&
         (text[at - 1] == 'E' || text[at - 1] == 'e') && (at == 1 || !is_word(text[at - 2]));
}

// Such text goes on with the next quote, if there is only white space with a line break before it.
// Returns the place of that quote, or `at`.
std::size_t find_continuation(std::string_view text, std::size_t at) {
  std::size_t next = at;
  while (next < text.size()) {
    const std::size_t gap = skip_gap(text, next, SqlDialect::postgres);
    if (gap == next) break;
    next = gap;
  }
  const bool has_break = text.substr(at, next - at).find_first_of("\r\n") != std::string_view::npos;
  return has_break && next < text.size() && text[next] == '\'' ? next : at;
}

}  // namespace

std::size_t skip_gap(std::string_view text, std::size_t at, SqlDialect dialect) {
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  if (is_space(text[at])) return at + 1;
  const std::string_view rest = text.substr(at);
  if (rest.starts_with(kByteOrderMark)) return at + kByteOrderMark.size();
  if (rest.starts_with("/*")) return skip_comment(text, at, dialect);
  if (!rest.starts_with("--")) return at;
  const std::size_t end = rest.find_first_of(dialect == SqlDialect::postgres ? "\r\n" : "\n");
  return end == std::string_view::npos ? text.size() : at + end + 1;
}

bool is_quote(char c, SqlDialect dialect) {
  return c == '\'' || c == '"' || (dialect == SqlDialect::sqlite && (c == '`' || c == '['));
}

std::size_t skip_quoted(std::string_view text, std::size_t at, SqlDialect dialect) {
  const char quote = text[at] == '[' ? ']' : text[at];
  const bool is_escaped = has_escapes(text, at, dialect);
  for (std::size_t i = at + 1; i < text.size(); ++i) {
    if (is_escaped && text[i] == '\\') {
      ++i;
    } else if (text[i] == quote) {
      // Two of them are one, and not the end.
      const bool is_doubled = quote != ']' && i + 1 < text.size() && text[i + 1] == quote;
      const std::size_t next = is_escaped && !is_doubled ? find_continuation(text, i + 1) : i + 1;
      if (!is_doubled && next == i + 1) return next;
      i = next;
    }
  }
  return text.size();
}

std::size_t skip_dollar_quoted(std::string_view text, std::size_t at) {
  if (text[at] != '$') return at;
  std::size_t close = at + 1;
  while (close < text.size() && is_word(text[close]) && text[close] != '$') ++close;
  const bool is_parameter =
      std::isdigit(static_cast<unsigned char>(text[at + 1 == text.size() ? at : at + 1])) != 0;
  if (close == text.size() || text[close] != '$' || is_parameter) return at;
  const std::string_view mark = text.substr(at, close + 1 - at);
  const std::size_t end = text.find(mark, close + 1);
  return end == std::string_view::npos ? at : end + mark.size();
}

}  // namespace quorate
