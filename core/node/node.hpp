// What data nodes and witnesses have in common: the interface that the coordinator of their process
// uses, and the events that they report to it.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "core/cluster/cluster_config.hpp"
#include "core/cluster/database_info.hpp"
#include "core/node/consensus_driver.hpp"
#include "core/services/shared_space.hpp"
#include "core/services/submission.hpp"

namespace quorate {

// All members may be called from any thread and return immediately.
class Node {
 public:
  virtual ~Node() = default;
  virtual const NodeId& id() const = 0;
  virtual const std::string& cluster_id() const = 0;
  virtual Leadership leadership() const = 0;
  // Whether a message that is sent to that node now may arrive.
  virtual bool reaches(const NodeId& node) const = 0;
  // Sends a call to another node. The reply comes through NodeObserver::on_reply(), or never.
  virtual void send_call(const NodeId& to, Call call) = 0;
  // The highest index known to be committed and, on a data node, applied.
  virtual Index applied_index() const = 0;
  // The highest index known to be committed, according to a leader. May be ahead of
  // applied_index().
  virtual Index known_commit() const = 0;
  // Whether the leader is known and this node has nearly everything that the leader is known to
  // have committed.
  virtual bool has_caught_up() const = 0;
  // Whether its database has not responded for seconds.
  virtual bool is_stalled() const { return false; }
  // The cluster as this node sees it.
  virtual ClusterStatus status() const = 0;
  // The latest committed settings that this node has. May be null until it has started.
  virtual std::shared_ptr<const ClusterSettings> settings() const = 0;
};

// A call from another process that has been answered.
struct ServedCall {
  const NodeId& from;
  const RequestContext& context;
  // "write", "query", ...
  std::string_view what;
  // Null if the call succeeded.
  const Error* error;
};

// Called on the node's threads; must not block.
class NodeObserver {
 public:
  virtual ~NodeObserver() = default;
  // Hands back submissions that were definitely not applied here and may be retried on the leader.
  virtual void on_returned(std::vector<Submission> submissions) = 0;
  // The node has stopped for good; `state` says why. It may be closed and reopened, but not from
  // inside this call: at once if `installing` (a snapshot is ready), with DbNode::Options::repair
  // if `quarantined`, and not at all if `removed`.
  virtual void on_down(const NodeId& id, NodeState state, Error why) = 0;
  // The same for one database. The node opens it again itself.
  virtual void on_database_down(const NodeId& /*id*/, const DatabaseInfo& /*database*/,
                                NodeState /*state*/, const Error& /*why*/) {}
  // The node has applied an entry of this database. May be called on any thread; must not block.
  virtual void on_applied(DatabaseId /*database*/) {}
  // Another process asks for a membership change. The call must be passed on to the current leader.
  virtual void on_member_call(MemberCall change, std::int64_t deadline_us,
                              std::move_only_function<void(Result<CallResponse>)> done) = 0;
  // The reply to a call that was sent with send_call().
  virtual void on_reply(CallReply reply) = 0;
  // May be called on any thread.
  virtual void on_call_served(const ServedCall&) {}
  // Messages from this node to `node`, and their replies, may have been lost.
  virtual void on_unreachable(const NodeId& node) = 0;
};

// What it takes to send a late reply: a call may outlive the node that received it.
struct Outbox {
  Transport& transport;
  NodeObserver& observer;
  NodeId id;
  Instance instance;
  // If false, nothing more is sent.
  std::atomic<bool> open = true;
};

// Returns a callback that replies to a call from another node and tells the observer. It may be
// called on any thread, at any time.
std::move_only_function<void(Result<CallResponse>)> replier(std::shared_ptr<Outbox> outbox,
                                                            NodeId to, const Call& call,
                                                            std::int64_t now_us);

// Returns the Raft settings of a node.
RaftConfig raft_config(const NodeId& id, Instance instance, const Timing& timing,
                       const CoreLimits& limits, std::optional<Rule> broken);

// Returns the index up to which the log must be compacted to shrink to `limit_bytes`, assuming
// entries of about equal size; 0 if it is small enough.
Index surplus_below(const ConsensusDriver::View& view, std::uint64_t limit_bytes);

// Returns what the membership says about a member's status.
NodeStatus status_of(const Member& member, const NodeId& leader);

}  // namespace quorate
