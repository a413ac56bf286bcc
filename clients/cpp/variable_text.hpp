// Cleans the value of a variable that comes from a file.
#pragma once

#include <string>
#include <string_view>

#include "core/text/line_ends.hpp"

namespace quorate {

// `$(cat FILE)` keeps the byte order mark and the CR of a file from Windows, and drops the NULs of
// UTF-16. A file of variables that a shell reads keeps the CR.
inline std::string variable_text(std::string_view value) {
  for (const std::string_view mark : {"\xEF\xBB\xBF", "\xFF\xFE", "\xFE\xFF"}) {
    if (value.starts_with(mark)) value.remove_prefix(mark.size());
  }
  return std::string(take_line(value).text);
}

}  // namespace quorate
