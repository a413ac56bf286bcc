// Tells a leader whether each follower keeps up. It counts what a follower has done with the log,
// because a node that has none of the rows still answers heartbeats.
//
// Threads: any. Reports are noted as they arrive, so a busy writer thread changes no judgement.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <mutex>
#include <optional>

#include "base/util/digest.hpp"
#include "core/consensus/types.hpp"

namespace quorate {

class FollowerProgress {
 public:
  // A follower keeps up if it has what was committed this long ago.
  static constexpr std::int64_t kAllowedDelayUs = 1'000'000;

  // Call this periodically, in any role.
  void note_commit(Index commit, std::int64_t now_us);
  void note_report(const NodeId& follower, Index applied, Digest digest, bool is_stopping,
                   std::int64_t now_us);
  // Its connection has closed, so its process may have been replaced by one that has less.
  void note_gone(const NodeId& follower);

  struct Follower {
    // What it must have to count as caught up.
    Index goal = 0;
    // From its latest report, which may be lower than an earlier one. nullopt: it has sent none on
    // its present connection.
    std::optional<Index> applied = {};
    // As of `applied`.
    Digest digest = {};
    std::int64_t reported_us = 0;
    bool is_stopping = false;
  };
  Follower of(const NodeId& follower) const;

 private:
  struct Sample {
    std::int64_t time_us = 0;
    Index commit = 0;
  };

  mutable std::mutex mutex_;
  // Guarded by mutex_. The first is the latest that is at least kAllowedDelayUs old.
  std::deque<Sample> commits_;
  // Guarded by mutex_. The goal is the commit index at which the follower came back.
  std::map<NodeId, Follower> followers_;
};

}  // namespace quorate
