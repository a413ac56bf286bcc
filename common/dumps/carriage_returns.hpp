// Scripts whose lines end with CR alone, which SQLite does not take for the end of a comment.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate {

// Returns such a text with LF for each CR outside quotes, and nullopt for any other text.
std::optional<std::string> with_lines_ended_by_lf(std::string_view text);

}  // namespace quorate
