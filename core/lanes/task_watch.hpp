// Notices that a task of a strand hangs, usually because its disk does. A task that computes or
// moves bytes makes progress, however long it takes, and so does a strand that is idle.
//
// Threads: one calls check(), and any is_stalled().
#pragma once

#include <optional>

#include "base/util/stall_watch.hpp"
#include "core/runtime/strand.hpp"

namespace quorate {

class TaskWatch {
 public:
  // The strand outlives it.
  explicit TaskWatch(const Strand& strand) : strand_(strand) {}

  // As StallWatch::check().
  bool check(std::int64_t now_us);
  bool is_stalled() const { return stall_watch_.is_stalled(); }

 private:
  bool has_progressed(std::int64_t now_us);

  const Strand& strand_;
  StallWatch stall_watch_;
  std::uint64_t seen_task_ = 0;
  // The last sample of that task's thread. Short tasks have none.
  std::optional<ThreadEffort> effort_;
  std::int64_t sampled_us_ = 0;
};

}  // namespace quorate
