// Answers calls from other processes, and those that the coordinator of its own process makes to
// this node as leader: the calls are the same. None waits for another database than its own.
//
// Threads: any. All members return immediately.
#pragma once

#include "core/node/membership_manager.hpp"
#include "core/node/mount_table.hpp"
#include "core/node/node_reads.hpp"
#include "core/node/node_view.hpp"
#include "core/node/state_changes.hpp"

namespace quorate {

class CallHandler {
 public:
  using Answer = CallAnswer;

  CallHandler(const NodeRuntime& node, const ClusterState& cluster, const NodeAccounts& accounts,
              ConsensusDriver& driver, const ViewPublisher& publisher, MembershipManager& members,
              StateChanges& state, Lanes& lanes, NodeReads& reads)
      : node_(node),
        cluster_(cluster),
        accounts_(accounts),
        driver_(driver),
        publisher_(publisher),
        members_(members),
        state_(state),
        lanes_(lanes),
        reads_(reads) {}

  // `from` is empty if the coordinator of this process calls. `done` may never be called if the
  // node stops.
  void serve(NodeId from, Call call, Answer done);

 private:
  Error as_retry(Error error) const;
  void serve_read_index(Answer done);
  void serve_write(NodeId from, Call call, std::int64_t deadline_us, Answer done);
  void serve_mounts(MountsCall call, std::int64_t deadline_us, Answer done);
  void serve_current(Call call, Index index, std::int64_t deadline_us, Answer done);
  Result<void> check_permission(const Call& call) const;
  void change_catalog(CatalogChange change, Answer done);
  void list(DatabaseFilter filter, Answer done);

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  const NodeAccounts& accounts_;
  ConsensusDriver& driver_;
  const ViewPublisher& publisher_;
  MembershipManager& members_;
  StateChanges& state_;
  Lanes& lanes_;
  NodeReads& reads_;
  MountTable mounts_;
};

}  // namespace quorate
