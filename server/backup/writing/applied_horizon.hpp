// Finds the latest time before which a node has applied everything that was committed. That is not
// the present while the node lags: during a long statement of `main`, the other databases commit
// entries that the backup does not get yet.
//
// A plain value; not thread-safe.
#pragma once

#include <cstdint>

#include "core/data/answers.hpp"

namespace quorate {

class AppliedHorizon {
 public:
  // Takes a status that was read at `now_ms` or later, and returns the horizon. The first call
  // knows no earlier time, and returns `now_ms`.
  std::int64_t advance(const NodeStatus& node, std::int64_t now_ms) {
    if (node.lag == 0 || reached_ms_ == 0) reached_ms_ = goal_ms_ = now_ms;
    if (node.lag == 0 || node.applied_index >= goal_) {
      reached_ms_ = goal_ms_;
      goal_ = node.applied_index + node.lag;
      goal_ms_ = now_ms;
    }
    return reached_ms_;
  }

 private:
  std::int64_t reached_ms_ = 0;
  // The commit index as of that time.
  std::uint64_t goal_ = 0;
  std::int64_t goal_ms_ = 0;
};

}  // namespace quorate
