// Notices that a node hangs, usually because its disk does. The consensus thread watches the writer
// thread, and everybody else watches the consensus thread, which writes the log.
#pragma once

#include <atomic>
#include <cstdint>

namespace quorate {

class StallWatch {
 public:
  // [any] Records a sign of life of the writer thread. Ordinary work gives one every few
  // milliseconds, and a slow flush may take seconds.
  void beat() { ++beats_; }

  // Called by the consensus thread whenever it runs. Returns whether the writer thread hangs.
  bool check(std::int64_t now_us);

  // [any] Returns how long the writer thread has given no sign of life, as far as check() has seen.
  std::int64_t silence_us() const { return silence_us_; }
  // [any] Whether the disk seems to respond. If it hangs, a read may block its thread.
  bool responds() const {
    constexpr std::int64_t kResponsiveUs = 300'000;
    return silence_us_ < kResponsiveUs;
  }
  // [any] What check() has last returned.
  bool is_stalled() const;
  // [any] Whether the consensus thread hangs. It runs at least once in a few election timeouts.
  bool is_log_stalled(std::int64_t now_us, std::int64_t election_timeout_us) const;

 private:
  std::atomic<std::uint64_t> beats_ = 0;
  std::atomic<std::int64_t> silence_us_ = 0;
  // When the consensus thread last ran; 0 before that.
  std::atomic<std::int64_t> checked_us_ = 0;
  // Used only on the consensus thread.
  std::uint64_t seen_beats_ = 0;
};

}  // namespace quorate
