// The failures of a workload on this host, since it last ran well. Each pause is a share of the
// streak's age.
//
// Times are by since_boot(). It is passed on as bytes when the host restarts.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace quorate::child {

class FailureStreak {
 public:
  using Millis = std::chrono::milliseconds;

  static constexpr Millis kLongestPause{60'000};

  void add(Millis now, std::uint8_t exit_code) {
    exit_code_ = exit_code;
    if (now - last_at_ > kMemory) count_ = 0;
    if (count_++ == 0) first_at_ = now;
    last_at_ = now;
  }

  std::uint32_t count() const { return count_; }
  std::uint8_t last_exit_code() const { return exit_code_; }
  // Before the next start, on this host or another.
  Millis pause() const {
    return std::clamp((last_at_ - first_at_) / kAgeShare, kShortestPause, kLongestPause);
  }
  // Whether this host has had its try.
  bool has_ended_turn() const { return count_ >= kFailuresInTurn; }

 private:
  static constexpr std::uint32_t kFailuresInTurn = 3;
  static constexpr Millis kShortestPause{1'000};
  // The longest pause is reached after three minutes.
  static constexpr int kAgeShare = 3;
  // Longer than the turns of the other hosts.
  static constexpr Millis kMemory{30 * kLongestPause};

  std::uint32_t count_ = 0;
  std::uint8_t exit_code_ = 0;
  Millis first_at_{0};
  Millis last_at_{0};
};

}  // namespace quorate::child
