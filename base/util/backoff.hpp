// Exponential back-off: a pause that doubles with each failure, up to a limit. It is only the rule.
// The caller keeps the last pause or the number of failures, adds any jitter, and waits on its own
// clock, which may be a simulated one.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace quorate {

template <typename Duration = std::chrono::milliseconds>
struct Backoff {
  // Returns the pause that follows `previous`, which is zero if there has been none.
  constexpr Duration after(Duration previous) const {
    return std::min(std::max<Duration>(2 * previous, first), longest);
  }

  // Returns the pause after this many failures in a row: `first` after one.
  constexpr Duration after_failures(std::uint64_t failures) const {
    Duration pause = Duration::zero();
    for (; failures > 0 && after(pause) != pause; --failures) pause = after(pause);
    return pause;
  }

  Duration first;
  Duration longest;
};

}  // namespace quorate
