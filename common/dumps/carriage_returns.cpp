#include "common/dumps/carriage_returns.hpp"

#include "base/sql/sql_lexer.hpp"

namespace quorate {

std::optional<std::string> with_lines_ended_by_lf(std::string_view text) {
  if (text.find('\n') < text.size() - 1 || !text.contains('\r')) return std::nullopt;
  std::string result;
  while (!text.empty()) {
    const std::string_view token = text.starts_with("--") ? text.substr(0, text.find('\r'))
                                                          : SqlLexer(text).next_or_gap().text;
    result += token == "\r" ? "\n" : token;
    text.remove_prefix(token.size());
  }
  return result;
}

}  // namespace quorate
