// Tells a lane what has happened in its replica.
//
// Threads: the writer thread.
#pragma once

#include "core/cluster/position.hpp"

namespace quorate {

class ReplicaListener {
 public:
  virtual ~ReplicaListener() = default;

  // The replica's position or digest has changed. Must come before any response to a client, whose
  // next request may depend on it.
  virtual void on_progress(Position applied) = 0;
  // The replica has begun to check its pages for a comparison.
  virtual void on_comparison() = 0;
};

}  // namespace quorate
