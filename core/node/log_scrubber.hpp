// Reads the node's log back, and removes a part that is damaged. The database then has what those
// entries did, and a node that lacks them gets a snapshot. The log keeps its instance and its
// votes, which it could not if the damage were first found at the next start.
//
// Threads: the control thread. The log is read on the consensus executor, a little at a time.
#pragma once

#include "core/consensus/log_store.hpp"
#include "core/node/consensus_driver.hpp"
#include "core/node/log_compactor.hpp"
#include "core/runtime/executor.hpp"
#include "core/services/cluster_state.hpp"
#include "core/services/node_health.hpp"
#include "core/services/node_runtime.hpp"

namespace quorate {

class LogScrubber {
 public:
  LogScrubber(const NodeRuntime& node, const ClusterState& cluster, NodeHealth& health,
              ConsensusDriver& driver, LogStore& log, Executor& log_thread, Lanes& lanes,
              LogCompactor& compactor)
      : node_(node),
        cluster_(cluster),
        health_(health),
        driver_(driver),
        log_(log),
        log_thread_(log_thread),
        lanes_(lanes),
        compactor_(compactor) {}

  // Begins to read the log, unless that is under way.
  void start();
  // Compacts the log beyond the damage, once that is possible.
  void maintain(std::int64_t now_us);

 private:
  void check_from(std::uint64_t place, Index damaged_through);
  bool is_needed_by_others() const;

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  NodeHealth& health_;
  ConsensusDriver& driver_;
  LogStore& log_;
  Executor& log_thread_;
  Lanes& lanes_;
  LogCompactor& compactor_;
  bool is_checking_ = false;
  // The last entry that has to go; 0 if there is none.
  Index damaged_through_ = 0;
  std::int64_t found_us_ = 0;
};

}  // namespace quorate
