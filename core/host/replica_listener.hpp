// Tells a node what has happened in a replica.
//
// Threads: the writer thread.
#pragma once

#include "core/cluster/accounts.hpp"
#include "core/cluster/membership.hpp"
#include "core/cluster/position.hpp"
#include "core/data/consistency_mode.hpp"

namespace quorate {

class ReplicaListener {
 public:
  virtual ~ReplicaListener() = default;

  // The replica's position or digest has changed. Must come before any response to a client, whose
  // next request may depend on it.
  virtual void on_progress(Position applied) = 0;
  // The replica has begun to check its pages for a comparison.
  virtual void on_comparison() = 0;

  // The replica has stored an entry that concerns the whole cluster. on_progress() follows.
  virtual void on_mode(ConsistencyMode mode) = 0;
  virtual void on_membership(const Membership& membership) = 0;
  virtual void on_accounts(Accounts accounts) = 0;
};

}  // namespace quorate
