// The times of the history, as clients read them.
#pragma once

#include <cstdint>
#include <string>

namespace quorate {

// Formats Unix time as in 2026-01-31T09:30:00.123456Z.
std::string history_time_text(std::int64_t time_us);

}  // namespace quorate
