// The first phase of dual_write: asks the other data nodes to hold a part of a batch, and collects
// their replies.
//
// Threads: the writer thread.
#pragma once

#include <map>
#include <optional>

#include "core/services/cluster_state.hpp"
#include "core/services/node_runtime.hpp"
#include "core/writing/replica_progress.hpp"
#include "core/writing/write_batch.hpp"

namespace quorate {

class PrepareRound {
 public:
  PrepareRound(const NodeRuntime& node, const ClusterState& cluster,
               const ReplicaProgress& progress)
      : node_(node), cluster_(cluster), progress_(progress) {}

  // Sends the latest part of the batch.
  void begin(const WriteBatch& batch);
  void note(const NodeId& from, PrepareReply reply);
  // Repeats the request, if this node has not replied yet.
  void remind(const NodeId& member) const;
  // Ends the round and returns its result, once that is clear from the replies, lost connections
  // and the deadline. Returns nullopt until then, and while there is no round.
  std::optional<Result<void>> conclude();
  // Ends the round, and tells the other nodes to release this batch if they were asked to hold it.
  void cancel(BatchId batch);

 private:
  const NodeRuntime& node_;
  const ClusterState& cluster_;
  const ReplicaProgress& progress_;
  bool is_open_ = false;
  PrepareRequest request_;
  std::uint32_t part_ = 0;
  std::int64_t deadline_us_ = 0;
  std::map<NodeId, std::optional<PrepareReply>> replies_;
};

}  // namespace quorate
