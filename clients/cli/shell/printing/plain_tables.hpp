// Draws tables without box characters, as the modes column and markdown of the sqlite3 shell do.
#pragma once

#include <span>
#include <string>

#include "clients/cli/terminal/text_table.hpp"

namespace quorate {

// `least_widths` are the minimum widths of the first columns. A negative one aligns its column to
// the right. A table without rows gives an empty text.
std::string draw_columns(const TextTable& table, std::span<const int> least_widths,
                         bool has_headers);
// Escapes the bars in names and values.
std::string draw_markdown(TextTable table, std::span<const int> least_widths);

// Applies such widths to a table for draw().
void widen(TextTable& table, std::span<const int> least_widths);

}  // namespace quorate
