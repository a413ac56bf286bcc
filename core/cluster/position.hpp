// A position in the replicated log.
#pragma once

#include <compare>
#include <cstdint>

namespace quorate {

// Index 0 is the position before the first entry.
struct Position {
  std::uint64_t index = 0;
  std::uint64_t term = 0;
  auto operator<=>(const Position&) const = default;
};

}  // namespace quorate
