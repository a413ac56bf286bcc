#include "engines/memory/tokenizer.hpp"

#include <algorithm>
#include <array>

#include "base/sql/sql_lexer.hpp"
#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

// The lexer has a token for each character of these.
constexpr std::array<std::string_view, 5> kLongSymbols{"<>", "!=", "<=", ">=", "||"};
constexpr std::string_view kShortSymbols = "(),;*=<>+-.";

Result<MemoryToken> read_quoted(MemoryToken::Kind kind, std::string_view token) {
  if (std::ranges::count(token, token.front()) % 2 != 0)
    return fail(ErrorCode::sql_error, "The SQL text ends within a quotation.");
  return MemoryToken{kind, unquoted(token)};
}

// Takes more from the lexer if that belongs to the token.
Result<MemoryToken> convert(const SqlToken& token, SqlLexer& lexer) {
  using Kind = MemoryToken::Kind;
  std::string text(token.text);
  if (token.kind == SqlToken::Kind::text) return read_quoted(Kind::text, text);
  if (text.front() == '"') return read_quoted(Kind::quoted_name, text);
  if (token.is("x") && lexer.rest().starts_with('\''))
    return read_quoted(Kind::blob, lexer.next().text);
  if (token.kind == SqlToken::Kind::word) return MemoryToken{Kind::word, text};
  if (token.kind == SqlToken::Kind::number && !text.contains('_') &&
      std::ranges::all_of(text, [](char c) { return !is_letter(c) || lower_char(c) == 'e'; })) {
    return MemoryToken{std::ranges::all_of(text, is_digit) ? Kind::integer : Kind::real, text};
  }
  const bool is_numbered = text.front() == '?' && text.size() > 1;
  if (token.kind == SqlToken::Kind::placeholder && !is_numbered)
    return MemoryToken{Kind::placeholder, text.substr(1)};
  if (const std::string two = text + std::string(lexer.rest().substr(0, 1));
      std::ranges::find(kLongSymbols, two) != kLongSymbols.end()) {
    lexer.next();
    return MemoryToken{Kind::symbol, two};
  }
  if (text.size() == 1 && kShortSymbols.contains(text)) return MemoryToken{Kind::symbol, text};
  return fail(ErrorCode::sql_error, "unrecognized token: \"" + text + "\"");
}

}  // namespace

Result<std::vector<MemoryToken>> tokenize(std::string_view sql) {
  std::vector<MemoryToken> tokens;
  SqlLexer lexer(sql);
  while (const SqlToken token = lexer.next()) {
    Result<MemoryToken> converted = convert(token, lexer);
    if (!converted) return fail(converted);
    tokens.push_back(std::move(*converted));
  }
  tokens.emplace_back();
  return tokens;
}

}  // namespace quorate
