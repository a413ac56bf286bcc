// The time of day.
#pragma once

#include <chrono>
#include <cstdint>

namespace quorate {

inline std::int64_t unix_ns() {
  return std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count();
}

inline std::int64_t unix_ms() {
  return unix_ns() / 1'000'000;
}

}  // namespace quorate
