// Walks over the tokens of a statement; shared by the parsers.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/error.hpp"
#include "engines/memory/tokenizer.hpp"

namespace quorate {

// Thrown by the parsers and caught by parse_statement(). Without it, the parsers would need an
// error check after every step.
struct SyntaxError {
  Error error;
};

[[noreturn]] void reject(std::string message, ErrorCode code = ErrorCode::sql_error,
                         ErrorReason reason = {});

// take_word() and take_symbol() consume the current token and return true if it matches. The
// expect_...() functions throw SyntaxError if it does not.
class TokenCursor {
 public:
  explicit TokenCursor(std::vector<MemoryToken> tokens) : tokens_(std::move(tokens)) {}

  const MemoryToken& current() const { return tokens_[position_]; }
  bool at_end() const { return current().kind == MemoryToken::Kind::end; }

  // Must not be called at the end.
  const MemoryToken& take() { return tokens_[position_++]; }
  bool take_word(std::string_view upper_case_word);
  bool take_symbol(std::string_view symbol);

  void expect_word(std::string_view upper_case_word);
  void expect_symbol(std::string_view symbol);
  std::string expect_name();

  [[noreturn]] void syntax_error() const;

 private:
  // Ends with a token of kind `end`.
  std::vector<MemoryToken> tokens_;
  std::size_t position_ = 0;
};

}  // namespace quorate
