#include "server/scripts/joined_inserts.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>

#include "base/sql/sql_lexer.hpp"
#include "base/util/hex.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

// With more, a statement could exceed SQLite's limit for placeholders.
constexpr std::size_t kWidestJoinedRow = 2'000;

template <typename Number, typename... Base>
std::optional<Number> literal_number(std::string_view text, Base... base) {
  Number number{};
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number, base...);
  if (error != std::errc() || end != text.end()) return std::nullopt;
  return number;
}

bool put_number(std::string_view text, ParameterRowsWriter& rows) {
  if (const auto integer = literal_number<std::int64_t>(text)) {
    rows.put(*integer);
    return true;
  }
  const auto real = literal_number<double>(text);
  if (real) rows.put(*real);
  return real.has_value();
}

bool put_hex_blob(std::string_view digits, ParameterRowsWriter& rows) {
  const std::optional<std::string> bytes = from_hex(digits);
  if (bytes) rows.put_blob(*bytes);
  return bytes.has_value();
}

// Of unistr(), only what the sqlite3 shell writes: backslashes and control characters.
bool put_escaped_text(std::string_view escaped, ParameterRowsWriter& rows) {
  constexpr int kHex = 16;
  constexpr std::string_view kCode = "\\u00";
  std::string text;
  for (std::size_t at = escaped.find('\\'); at != std::string_view::npos; at = escaped.find('\\')) {
    text += escaped.substr(0, at);
    escaped.remove_prefix(at);
    if (escaped.starts_with("\\\\")) {
      text += '\\';
      escaped.remove_prefix(2);
      continue;
    }
    if (!escaped.starts_with(kCode) || escaped.size() < kCode.size() + 2) return false;
    const auto code = literal_number<std::int8_t>(escaped.substr(kCode.size(), 2), kHex);
    if (!code || *code <= 0) return false;
    text += static_cast<char>(*code);
    escaped.remove_prefix(kCode.size() + 2);
  }
  rows.put_text(text += escaped);
  return true;
}

// The token must be followed by another one, or it may lack its closing quote.
std::string_view inside_quotes(const SqlToken& token) {
  return token.text.substr(1, std::max<std::size_t>(token.text.size(), 2) - 2);
}

bool put_literal(SqlLexer& lexer, ParameterRowsWriter& rows) {
  using Kind = SqlToken::Kind;
  const SqlToken token = lexer.next();
  if (token.kind == Kind::number) return put_number(token.text, rows);
  if (token.kind == Kind::text) {
    const std::string_view text = inside_quotes(token);
    text.contains('\'') ? rows.put_text(unquoted(token.text)) : rows.put_text(text);
    return true;
  }
  if (token.is("NULL")) {
    rows.put_null();
    return true;
  }
  const SqlToken next = lexer.next_or_gap();
  if (token.is("-") && next.kind == Kind::number)
    return put_number({token.text.begin(), next.text.end()}, rows);
  if (token.is("X") && next.kind == Kind::text) return put_hex_blob(inside_quotes(next), rows);
  if (!token.is("unistr") || !next.is("(")) return false;
  const SqlToken argument = lexer.next();
  return argument.kind == Kind::text && lexer.next().is(")") &&
         put_escaped_text(unquoted(argument.text), rows);
}

// Reads to the semicolon, and returns the number of values; 0 if anything else is in the way.
std::size_t put_literals(SqlLexer& lexer, ParameterRowsWriter& rows) {
  for (std::size_t count = 1; count <= kWidestJoinedRow && put_literal(lexer, rows); ++count) {
    const SqlToken after = lexer.next();
    if (!after.is(",")) return after.is(")") && lexer.next().is(";") ? count : 0;
  }
  return 0;
}

}  // namespace

bool JoinedInserts::begin(std::string_view statement) {
  SqlLexer lexer(statement);
  if (!lexer.next().is("INSERT")) return false;
  for (SqlToken token = lexer.next(); !token.is("VALUES"); token = lexer.next()) {
    if (!token || token.is("SELECT") || token.is("WITH")) return false;
  }
  if (!lexer.next().is("(")) return false;
  head_ = statement.substr(0, lexer.offset());
  width_ = put_literals(lexer, rows_);
  width_ == 0 ? rows_.bytes().clear() : rows_.end_row();
  return width_ != 0;
}

std::size_t JoinedInserts::add(std::string_view text) {
  if (empty() || !text.starts_with(head_)) return 0;
  const std::size_t before = rows_.size_bytes();
  SqlLexer lexer(text.substr(head_.size()));
  if (put_literals(lexer, rows_) != width_) {
    rows_.bytes().resize(before);
    return 0;
  }
  rows_.end_row();
  return head_.size() + lexer.offset();
}

Statement JoinedInserts::take() {
  std::string sql = head_ + "?";
  for (std::size_t i = 1; i < width_; ++i) sql += ",?";
  return {.sql = sql + ")", .rows = rows_.take(width_, {}), .allow_no_rows = true};
}

}  // namespace quorate
