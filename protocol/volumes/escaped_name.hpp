// Makes a file's name, which may have any bytes, safe to print on one line.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate::volume {

// Writes controls and bytes that are not UTF-8 as \xNN, and doubles backslashes. So different names
// stay different.
std::string escaped_name(std::string_view name);
// Reverses that. Returns nothing if a backslash begins neither form.
std::optional<std::string> unescaped_name(std::string_view text);

}  // namespace quorate::volume
