// The times of the history, as clients read and write them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate {

// Formats Unix time as in 2026-01-31T09:30:00.123456Z.
std::string history_time_text(std::int64_t time_us);
// Reads a time of RFC 3339, with Z or an offset. Returns nullopt if it is not one.
std::optional<std::int64_t> parse_history_time(std::string_view text);

}  // namespace quorate
