// Splits SQL text into tokens.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

struct MemoryToken {
  enum class Kind { word, quoted_name, integer, real, text, blob, placeholder, symbol, end };
  Kind kind = Kind::end;
  // Names and literals have no quotes, placeholders no prefix; symbols are unchanged.
  std::string text;
};

// Returns the tokens without comments, followed by one of kind `end`. Errors: sql_error.
Result<std::vector<MemoryToken>> tokenize(std::string_view sql);

}  // namespace quorate
