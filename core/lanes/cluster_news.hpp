// Passes what a node knows about its cluster to its lanes. They cannot read the node's
// ClusterState, which belongs to its control thread.
//
// Threads: any.
#pragma once

#include <atomic>
#include <mutex>

#include "core/services/cluster_state.hpp"

namespace quorate {

class ClusterNews {
 public:
  struct Edition {
    Leadership leadership = {};
    std::int64_t leadership_since_us = 0;
    // The commit index of that leader when this node first heard of it.
    Index leader_commit = 0;
    Membership membership = {};
    std::map<NodeId, AppliedReport> reports = {};
    std::map<NodeId, std::int64_t> reported_us = {};
  };

  void set_leadership(Leadership leadership, Index leader_commit, std::int64_t now_us) {
    const std::lock_guard lock(mutex_);
    latest_.leadership = std::move(leadership);
    latest_.leadership_since_us = now_us;
    latest_.leader_commit = leader_commit;
    latest_.reports.clear();
    latest_.reported_us.clear();
    ++number_;
  }

  void set_membership(Membership membership) {
    const std::lock_guard lock(mutex_);
    latest_.membership = std::move(membership);
    ++number_;
  }

  // [control thread]
  void set_reports(const ClusterState& cluster) {
    const std::lock_guard lock(mutex_);
    latest_.reports = cluster.reports;
    latest_.reported_us = cluster.reported_us;
    ++number_;
  }

  // Grows with every change, from 1.
  std::uint64_t number() const { return number_; }
  Edition latest() const {
    const std::lock_guard lock(mutex_);
    return latest_;
  }

  // See MemberChanges::holds_writes().
  std::atomic<bool> holds_writes = false;

 private:
  std::atomic<std::uint64_t> number_ = 1;
  mutable std::mutex mutex_;
  // Guarded by mutex_.
  Edition latest_;
};

}  // namespace quorate
