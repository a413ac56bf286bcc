// Tells a lane where its database stands between the node's files and its log. This class serves
// the databases of the catalog, and LogAnchor the one that the log builds on.
//
// Threads: members marked [any] may be called from any thread, the others on a lane's strand.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "core/lanes/lane_services.hpp"
#include "core/replica/replica.hpp"
#include "core/services/space_keeper.hpp"

namespace quorate {

struct OpenedLane {
  bool repairs() const { return !repair_reason.empty(); }

  DatabaseRecord record;
  ReplicaOptions replica;
  ReplicaStart start = {};
  // Why the database must be fetched from another node; empty if it need not.
  std::string repair_reason = {};
};

struct LaneParts {
  Replica& replica;
  const ClusterState& cluster;
  const NodeHealth& health;
  const SpaceKeeper& disks;
};

class LaneRole {
 public:
  struct Pace {
    Executor& pool;
    Executor& timers;
    // Between two sweeps, at most.
    std::int64_t sleep_us = 0;
  };

  LaneRole(const LaneServices& services, Pace pace) : services_(services), pace_(pace) {}
  virtual ~LaneRole() = default;

  // [any] These three.
  const Pace& pace() const { return pace_; }
  const std::shared_ptr<OutcomeMemory>& outcomes() const { return outcomes_; }
  StallWatch& stall_watch() { return stall_watch_; }

  // Sets the engine, which has a meta, the snapshots and ReplicaStart::log_base. Blocks.
  virtual Result<void> open_files(OpenedLane& opened);
  // Where the files must be at least. The term is 0 if it is not known.
  virtual Position required_of(const OpenedLane& opened) const {
    return services_.checkpoints.required_of(opened.record);
  }
  // The lowest index of a snapshot that does not lead to the same failure again; nullopt as long
  // as that is not known.
  virtual std::optional<Index> repair_from(const DatabaseRecord& record) {
    return record.last.index;
  }
  // Tells the leader, which may be this node or unknown, how the replica is.
  virtual void report(const NodeRuntime& node, const LaneParts& lane);

  virtual void on_opened(const OpenedLane& /*opened*/) {}
  // Its position or health has changed.
  virtual void on_change(const LaneParts& /*lane*/) {}
  // It has applied all that it can.
  virtual void on_applied(const LaneParts& /*lane*/) {}
  virtual void on_comparison() {}
  // Whether the whole node has to be reopened for a lane that has gone down.
  virtual bool needs_node_reopened(const LaneParts& /*lane*/) const { return false; }
  // Only the lane is reopened. `is_repeated`: it has failed in the same way before.
  virtual void on_down(NodeState /*state*/, const Error& /*why*/, bool /*is_repeated*/) {}

 protected:
  const LaneServices& services() const { return services_; }

 private:
  Result<void> open_own_files(OpenedLane& opened) const;

  const LaneServices& services_;
  const Pace pace_;
  const std::shared_ptr<OutcomeMemory> outcomes_ = std::make_shared<OutcomeMemory>();
  StallWatch stall_watch_;
};

// Whether the files of a database are to blame, rather than the disk.
inline bool is_fault_of_files(const Error& error) {
  return error.code == ErrorCode::corrupt || error.code == ErrorCode::quarantined;
}

}  // namespace quorate
