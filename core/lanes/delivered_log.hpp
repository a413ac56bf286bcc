// Tells how far the committed log has been handed to a node's databases, and lets others wait for
// that. It stays before a change of the mode, members or accounts until `main` has applied it,
// because such a change holds for all databases.
//
// Threads: any. Callbacks come on any thread, and must not block.
#pragma once

#include <atomic>
#include <deque>
#include <limits>
#include <map>
#include <mutex>

#include "core/host/node_runtime.hpp"

namespace quorate {

class DeliveredLog {
 public:
  using Done = std::move_only_function<void(Result<void>)>;

  DeliveredLog(const NodeRuntime& node, Position start)
      : node_(node), index_(start.index), position_(start), handed_(start) {}

  Index index() const { return index_; }
  Position position() const;
  // Errors: stale_read, overloaded, node_unavailable.
  void when_reached(Index index, std::int64_t deadline_us, Done done);

  // Every database has been given its entries up to here.
  void advance(Position handed);
  // Stays at this position until `main` has applied the entry after it.
  void hold_at(Position before);
  void note_applied_by_main(Index applied);

  // Fails those whose deadline has passed. Returns whether any are left.
  bool expire(std::int64_t now_us);
  // Fails all that wait, and all later ones.
  void close();

 private:
  static constexpr Index kNoHold = std::numeric_limits<Index>::max();

  struct Waiter {
    std::int64_t deadline_us = 0;
    Done done;
  };

  void update(std::unique_lock<std::mutex> lock);

  const NodeRuntime& node_;
  std::atomic<Index> index_;
  // The index of the first in holds_.
  std::atomic<Index> held_at_ = kNoHold;
  // Guards everything below.
  mutable std::mutex mutex_;
  Position position_;
  Position handed_;
  std::deque<Position> holds_;
  std::multimap<Index, Waiter> waiters_;
  bool is_closed_ = false;
};

}  // namespace quorate
