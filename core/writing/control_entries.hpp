// Proposes the entries that are no batches, such as a change of the members or a chunk of a
// restore. A submission that needs no entry, or cannot have one, gets its response instead.
//
// Threads: the writer thread.
#pragma once

#include <optional>

#include "core/services/cluster_state.hpp"
#include "core/services/member_changes.hpp"
#include "core/services/node_accounts.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/shared_space.hpp"
#include "core/writing/batch_decider.hpp"
#include "core/writing/replica_progress.hpp"
#include "core/writing/write_responder.hpp"

namespace quorate {

// Knows whether the replica has received what a restore needs.
class RestoreGate {
 public:
  virtual ~RestoreGate() = default;
  // Returns nullopt if the record may be proposed, otherwise its outcome.
  virtual std::optional<Result<WriteReceipt>> outcome_of(const RestoreRecord& record) const = 0;
};

class ControlEntries {
 public:
  ControlEntries(const NodeRuntime& node, const ClusterState& cluster, const NodeAccounts& accounts,
                 const MemberChanges& members, SpaceForWrites& space,
                 const ReplicaProgress& progress, WriteResponder& responder,
                 const RestoreGate& restore_gate, BatchDecider& decider)
      : node_(node),
        cluster_(cluster),
        accounts_(accounts),
        members_(members),
        space_(space),
        progress_(progress),
        responder_(responder),
        restore_gate_(restore_gate),
        decider_(decider) {}

  // No batch may be open or in flight.
  void propose(Submission submission);

 private:
  const NodeRuntime& node_;
  const ClusterState& cluster_;
  const NodeAccounts& accounts_;
  const MemberChanges& members_;
  SpaceForWrites& space_;
  const ReplicaProgress& progress_;
  WriteResponder& responder_;
  const RestoreGate& restore_gate_;
  BatchDecider& decider_;
};

}  // namespace quorate
