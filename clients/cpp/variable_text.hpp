// Cleans the value of a variable that comes from a file.
#pragma once

#include <string>
#include <string_view>

#include "base/text/line_ends.hpp"

namespace quorate {

// `$(cat FILE)` keeps the byte order mark and the CR of a file from Windows. A file of variables
// that a shell reads keeps the CR.
inline std::string variable_text(std::string_view value) {
  constexpr std::string_view kMark = "\xEF\xBB\xBF";
  if (value.starts_with(kMark)) value.remove_prefix(kMark.size());
  return std::string(take_line(value).text);
}

}  // namespace quorate
