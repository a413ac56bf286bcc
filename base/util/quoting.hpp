// Quotes as SQL and CSV have them: inside, two quotes stand for one.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

inline void append_quoted(std::string& out, std::string_view text, char quote) {
  out += quote;
  for (const char c : text) {
    if (c == quote) out += quote;
    out += c;
  }
  out += quote;
}

// Returns a SQL identifier: "account".
inline std::string quoted_name(std::string_view name) {
  std::string sql;
  append_quoted(sql, name, '"');
  return sql;
}

// Returns a SQL literal: 'it''s'.
inline std::string quoted_text(std::string_view text) {
  std::string sql;
  append_quoted(sql, text, '\'');
  return sql;
}

// Returns what is in a token's quotes, of any kind that SQLite knows, or else the token itself.
inline std::string unquoted(std::string_view token) {
  if (token.size() < 2 || !std::string_view("'\"`[").contains(token[0])) return std::string(token);
  std::string text;
  for (std::size_t i = 1; i + 1 < token.size(); ++i) {
    text += token[i];
    if (token[i] == token[0] && token[0] != '[') ++i;
  }
  return text;
}

}  // namespace quorate
