#include "base/util/stall_watch.hpp"

#include <algorithm>
#include <utility>

namespace quorate {
namespace {

constexpr std::int64_t kStalledUs = 5'000'000;

}  // namespace

// Adds up the time between two checks only as far as they are due, so that a process that was
// paused does not take itself for stalled.
bool StallWatch::check(std::int64_t now_us) {
  constexpr std::int64_t kMaxStepUs = 100'000;
  const std::int64_t passed = std::min(now_us - checked_us_.exchange(now_us), kMaxStepUs);
  const std::uint64_t beats = beats_;
  if (std::exchange(seen_beats_, beats) != beats) {
    silence_us_ = 0;
  } else {
    silence_us_ += passed;
  }
  return is_stalled();
}

bool StallWatch::is_stalled() const {
  return silence_us_ >= kStalledUs;
}

bool StallWatch::is_log_stalled(std::int64_t now_us, std::int64_t election_timeout_us) const {
  const std::int64_t checked_us = checked_us_;
  return checked_us != 0 && now_us - checked_us >= kStalledUs + 4 * election_timeout_us;
}

}  // namespace quorate
