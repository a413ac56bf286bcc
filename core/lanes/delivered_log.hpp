// Tells how far the committed log has been handed to a node's databases, and lets others wait for
// that.
//
// Threads: any. Callbacks come on any thread, and must not block.
#pragma once

#include <atomic>
#include <map>
#include <mutex>

#include "core/services/node_runtime.hpp"

namespace quorate {

class DeliveredLog {
 public:
  using Done = std::move_only_function<void(Result<void>)>;

  DeliveredLog(const NodeRuntime& node, Position start)
      : node_(node), index_(start.index), position_(start) {}

  Index index() const { return index_; }
  Position position() const;
  // Errors: stale_read, overloaded, node_unavailable.
  void when_reached(Index index, std::int64_t deadline_us, Done done);

  // Every database has been given its entries up to here.
  void advance(Position handed);

  // Fails those whose deadline has passed.
  void expire(std::int64_t now_us, bool is_disk_full);
  // Fails all that wait, and all later ones.
  void close();

 private:
  struct Waiter {
    std::int64_t deadline_us = 0;
    Done done;
  };

  const NodeRuntime& node_;
  std::atomic<Index> index_;
  // Guards everything below.
  mutable std::mutex mutex_;
  Position position_;
  std::multimap<Index, Waiter> waiters_;
  bool is_closed_ = false;
};

}  // namespace quorate
