// Manages the cluster's membership. On the leader, it lets nodes join, promotes learners to voters,
// takes dead nodes out of dual_write and back in, and transfers leadership to the preferred leader.
// On any other node, it notices when that node has been removed.
//
// Threads: the control thread, except for members marked [any].
#pragma once

#include <atomic>
#include <functional>
#include <optional>

#include "core/node/consensus_driver.hpp"
#include "core/node/follower_progress.hpp"
#include "core/node/leadership_transfer.hpp"
#include "core/node/removal_check.hpp"
#include "core/services/cluster_state.hpp"
#include "core/services/member_changes.hpp"
#include "core/services/node_health.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/write_router.hpp"

namespace quorate {

class MembershipManager final : public MemberChanges {
 public:
  using Answer = LeadershipTransfer::Answer;

  MembershipManager(const NodeRuntime& node, const ClusterState& cluster, NodeHealth& health,
                    ConsensusDriver& driver, WriteRouter& router, const FollowerProgress& followers,
                    LeadershipTransfer& transfer, Transport& transport, bool dual_write_degrade)
      : node_(node),
        cluster_(cluster),
        health_(health),
        driver_(driver),
        router_(router),
        followers_(followers),
        transfer_(transfer),
        dual_write_degrade_(dual_write_degrade),
        removal_({.id = node.id(),
                  .instance = node.instance(),
                  .cluster_id = node.cluster_id(),
                  .election_timeout_us = to_us(node.timing().election_timeout)},
                 transport, node.writer()) {}

  // [any] `cluster` is the caller's own.
  Result<Membership> changed(const ClusterState& cluster, const MemberCall& change) const override;
  bool holds_writes() const override { return transfer_.holds_writes(); }

  // As leader: transfers leadership to that node, and calls `done` once it has taken over or failed
  // to.
  void transfer(const NodeId& to, std::int64_t deadline_us, Answer done);

  // Resets leader-only state when leadership changes.
  void on_leadership_change();
  // As leader: a member reports a different instance than the one in the log, usually because its
  // lost files are back. Lets it rejoin as that instance, unless the known one is alive.
  void readmit(const NodeId& node, Instance instance);

  // As leader: this node cannot apply committed entries. Transfers leadership to a node that has
  // caught up and has enough disk space.
  void yield_leadership(std::uint64_t min_free_bytes) const;

  // Whether this node is connected to a majority of the voters.
  bool reaches_majority() const;

  void maintain();

  // [any] Whether this node made the call itself, to find out if it is still a member.
  bool has_asked(std::uint64_t call_id) const { return removal_.has_asked(call_id); }
  void handle(const CallReply& reply);

 private:
  void submit_change(Member member);
  Result<void> check_successor(const NodeId& to) const;
  bool has_live_majority(const Membership& membership) const;
  bool is_caught_up(const NodeId& member_id, const Raft::PeerView& peer, Index last_index) const;
  // Whether a data node's writer thread has sent no report for so long that its disk probably
  // hangs.
  bool is_silent(const Member& member) const;
  // For members other than this node.
  bool can_lead(const Member& member, const Raft::PeerView& peer, Index last_index) const;
  void update_members();
  void return_to_preferred_leader(const ConsensusDriver::View& view);

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  NodeHealth& health_;
  ConsensusDriver& driver_;
  WriteRouter& router_;
  const FollowerProgress& followers_;
  LeadershipTransfer& transfer_;
  // See NodeOptions::dual_write_degrade.
  const bool dual_write_degrade_;
  // A membership change that this node started as leader is in progress.
  std::atomic<bool> is_changing_ = false;
  std::int64_t preferred_well_since_us_ = 0;
  RemovalCheck removal_;
};

}  // namespace quorate
