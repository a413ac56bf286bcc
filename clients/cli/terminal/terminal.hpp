// The terminal that a command writes to.
#pragma once

#include <cstddef>

namespace quorate {

// Return the number of columns and of lines; 0 if standard output is no terminal.
std::size_t terminal_width();
std::size_t terminal_height();

}  // namespace quorate
