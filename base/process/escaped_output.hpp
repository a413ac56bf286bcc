// Keeps the characters that a terminal obeys out of what the program prints. That includes pipes
// and files, because these often end at a terminal too.
#pragma once

#include <iosfwd>
#include <string>
#include <string_view>

namespace quorate {

// Whether it is a control of the terminal, or changes the direction of what follows.
bool is_obeyed(char32_t code);

// Writes such characters as \u009b, so JSON keeps its meaning. Tabs, LF and CR LF stay.
std::string with_controls_escaped(std::string_view text);

// From now on, std::cout and std::cerr escape each string that they get. Call it once, before any
// thread starts.
void escape_standard_streams();
// std::cerr then passes what it has escaped to this buffer, which must never be freed.
void redirect_errors(std::streambuf& target);

// For exported data and the program's own control sequences. Returns false if the stream has
// failed.
bool write_unescaped(std::ostream& stream, std::string_view text);

}  // namespace quorate
