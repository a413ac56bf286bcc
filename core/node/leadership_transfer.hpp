// A planned transfer of leadership (Raft thesis §3.10). It fails no write: the leader starts no new
// one, and lets those that are running commit first, the transaction with the write lock included.
//
// Threads: the control thread.
#pragma once

#include <functional>
#include <optional>

#include "core/node/consensus_driver.hpp"
#include "core/services/cluster_state.hpp"
#include "core/services/node_runtime.hpp"

namespace quorate {

class LeadershipTransfer {
 public:
  using Answer = std::move_only_function<void(Result<CallResponse>)>;

  LeadershipTransfer(const NodeRuntime& node, const ClusterState& cluster, ConsensusDriver& driver,
                     std::function<void()> on_begin)
      : node_(node), cluster_(cluster), driver_(driver), on_begin_(std::move(on_begin)) {}

  bool is_pending() const { return pending_.has_value(); }
  // Whether a client waits for the pending one.
  bool is_awaited() const { return pending_ && pending_->done; }
  // Whether new writes must stay in the queue, for the next leader.
  bool holds_writes() const;

  // Replaces a transfer that is not awaited, but lets it end if Raft has begun it. Calls `done`,
  // unless that is null, once `to` leads. Errors: no_leader (this node has lost leadership before),
  // node_unavailable.
  void begin(NodeId to, std::int64_t deadline_us, Answer done);
  // Drops a transfer that is not awaited, and still waits for writes.
  void withdraw();

  // Call this whenever writes have advanced. `busy_until_us` is nullopt if none is running, or else
  // the time until which the running ones may keep others waiting.
  void advance(std::optional<std::int64_t> busy_until_us);
  // Ends the transfer if it has succeeded or failed.
  void check();
  void abort(const Error& why);

 private:
  struct Pending {
    NodeId to;
    std::int64_t begun_us = 0;
    std::int64_t deadline_us = 0;
    Answer done;
    std::int64_t not_before_us = 0;
    // When Raft was told to transfer.
    std::optional<std::int64_t> started_us = {};
  };

  void end(Result<CallResponse> result);
  std::int64_t election_us() const { return to_us(node_.timing().election_timeout); }

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  ConsensusDriver& driver_;
  const std::function<void()> on_begin_;
  std::optional<Pending> pending_;
};

}  // namespace quorate
