// Tracks which linearizable reads of one database the leader has confirmed. Each read draws a
// ticket. A request that shows the replica to be current confirms all tickets that were drawn
// before it was sent.
//
// Threads: one at a time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <unordered_set>

#include "clients/fuse/patience.hpp"

namespace quorate::mount {

class ReadConfirmations {
 public:
  using Ticket = std::uint64_t;

  Ticket draw(fuse::Clock::time_point now) {
    if (!is_wanted(now)) silent_since_ = now;
    drawn_at_ = now;
    return ++drawn_;
  }
  Ticket last_drawn() const { return drawn_; }
  void confirm(Ticket last, fuse::Clock::time_point now) {
    confirmed_ = std::max(confirmed_, last);
    silent_since_ = now;
  }
  bool is_confirmed(Ticket ticket) const { return ticket <= confirmed_; }
  // Whether a read is waiting, or is about to ask again.
  bool is_wanted(fuse::Clock::time_point now) const {
    return confirmed_ < drawn_ && now < std::max(drawn_at_, silent_since_ + kFirstWait) + kPause;
  }
  // SQLite holds a mutex while it asks for a lock. So only its first attempts wait long enough for
  // an election, and its own retries do the rest.
  fuse::Clock::time_point deadline(fuse::Clock::time_point now) const {
    return std::max(silent_since_ + kFirstWait, now + kLaterWait);
  }

  // If a commit is published while a read waits for its lock, SQLite unlocks and asks again. That
  // request is the same read, which would starve if it had to wait each time.
  void expect_repetition(std::uint64_t owner) { repeaters_.insert(owner); }
  // Returns true once for each of these.
  bool take_repetition(std::uint64_t owner) { return repeaters_.erase(owner) != 0; }

 private:
  static constexpr fuse::Millis kFirstWait{4'000};
  static constexpr fuse::Millis kLaterWait{20};
  // Longer than SQLite sleeps between its retries.
  static constexpr fuse::Millis kPause{500};

  Ticket drawn_ = 0;
  Ticket confirmed_ = 0;
  fuse::Clock::time_point drawn_at_;
  fuse::Clock::time_point silent_since_;
  std::unordered_set<std::uint64_t> repeaters_;
};

}  // namespace quorate::mount
