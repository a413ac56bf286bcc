// Makes a file's name, which may have any bytes, safe to print on one line.
#pragma once

#include <string>
#include <string_view>

namespace quorate::volume {

// Writes controls and bytes that are not UTF-8 as \xNN, and doubles backslashes. So different names
// stay different.
std::string escaped_name(std::string_view name);

}  // namespace quorate::volume
