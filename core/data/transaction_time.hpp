// Transaction time. It follows the clocks that leaders write into the log, so it is the same on
// every node. One wrong clock must neither stop it nor make idempotency keys expire.
#pragma once

#include <algorithm>
#include <cstdint>

namespace quorate {

inline constexpr std::int64_t kMaxClockStepUs = 60'000'000;

// Returns the current time for a transaction that follows one at `last_us`: the leader's clock. If
// that clock is slightly behind, time stands still until it has caught up. If it is further behind,
// the previous leader's clock was wrong, and the new one is used.
constexpr std::int64_t clock_after(std::int64_t last_us, std::int64_t leader_us) {
  const bool is_little_behind = leader_us < last_us && last_us - leader_us <= kMaxClockStepUs;
  return is_little_behind ? last_us : leader_us;
}

// Returns the time that has passed between the two, for everything that expires. A clock jump, or a
// time without writes, counts as one step, so keys are kept longer.
constexpr std::int64_t time_between(std::int64_t last_us, std::int64_t next_us,
                                    std::int64_t most_us = kMaxClockStepUs) {
  return next_us <= last_us ? 0 : std::min(next_us - last_us, most_us);
}

}  // namespace quorate
