// Orders the processes of one host that wait for a database's write lock. Without it, the process
// that has just committed would win each time that the lock returns from another host, because its
// busy handler sleeps the least.
//
// A process keeps its place while it sleeps, but others yield to it only while it has a claim.
//
// Threads: one at a time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "clients/mount/cluster_lock.hpp"

namespace quorate::mount {

// Longer than SQLite's busy handler sleeps.
inline constexpr fuse::Millis kWantedTime{250};

class WriterQueue {
 public:
  // Those behind the owner yield to it for so long.
  void claim(std::uint64_t owner, fuse::Clock::time_point now, fuse::Millis time) {
    place_of(owner, now).claims_until = now + time;
  }
  void note_refusal(std::uint64_t owner, fuse::Clock::time_point now) {
    Waiter& waiter = place_of(owner, now);
    waiter.claims_until = now;
    waiter.is_refused = true;
  }
  // Returns true once after a recent refusal.
  bool take_refusal(std::uint64_t owner, fuse::Clock::time_point now) {
    const auto found = std::ranges::find(waiters_, owner, &Waiter::owner);
    return found != waiters_.end() && !found->has_left(now) &&
           std::exchange(found->is_refused, false);
  }
  // With a stale snapshot, SQLite unlocks, sleeps and asks again. That is worth waiting for if the
  // owner has waited long.
  void note_grant(std::uint64_t owner, fuse::Clock::time_point now, bool is_stale) {
    if (is_stale && now > place_of(owner, now).since + kWantedTime)
      return claim(owner, now, ClusterLock::kLongestBusySleep);
    std::erase_if(waiters_, [owner](const Waiter& each) { return each.owner == owner; });
  }

  bool must_yield(std::uint64_t owner, fuse::Clock::time_point now) const {
    return std::any_of(waiters_.begin(), std::ranges::find(waiters_, owner, &Waiter::owner),
                       [now](const Waiter& ahead) { return now < ahead.claims_until; });
  }

 private:
  struct Waiter {
    std::uint64_t owner = 0;
    fuse::Clock::time_point since;
    fuse::Clock::time_point claims_until;
    bool is_refused = false;

    bool has_left(fuse::Clock::time_point now) const { return now > claims_until + kWantedTime; }
  };

  Waiter& place_of(std::uint64_t owner, fuse::Clock::time_point now) {
    std::erase_if(waiters_, [now](const Waiter& each) { return each.has_left(now); });
    const auto found = std::ranges::find(waiters_, owner, &Waiter::owner);
    if (found != waiters_.end()) return *found;
    return waiters_.emplace_back(Waiter{.owner = owner, .since = now, .claims_until = now});
  }

  // In the order of their arrival.
  std::vector<Waiter> waiters_;
};

}  // namespace quorate::mount
