// How a process becomes a member: it bootstraps the cluster with the other initial nodes, or an
// existing member lets it join.
#include <spdlog/spdlog.h>

#include <algorithm>
#include <vector>

#include "server/cluster/cluster_member_impl.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kJoinTimeoutUs = 5'000'000;

}  // namespace

void ClusterMember::Impl::try_to_begin() {
  const auto present = present_peers();
  std::optional<ClusterAssignment> given;
  std::optional<Error> refused;
  {
    const std::lock_guard lock(mutex);
    given.swap(begin);
    refused.swap(refusal);
  }
  if (refused) say_why_refused(*refused);
  Result<void> done;
  if (given) {
    done = belong(*given, {});
  } else if (may_found(present)) {
    done = found(present);
  } else if (ticks % kTicksPerRequest == 0 && !present.empty()) {
    ask_to_join(whom_to_ask(present));
  }
  if (done) return;
  const std::string& why = done.error().message;
  if (std::exchange(last_failure, why) != why)
    spdlog::error("node {} cannot {} the cluster: {}", id, given ? "join" : "bootstrap", why);
}

// Asks members if any are known, one after another, because one may have been removed or belong to
// a former cluster. Otherwise asks all peers in turn: one may have become a member since it
// connected, and those that have not do not respond.
NodeId ClusterMember::Impl::whom_to_ask(const std::map<NodeId, PeerHello>& present) const {
  std::vector<NodeId> members;
  std::vector<NodeId> others;
  for (const auto& [node, hello] : present)
    (hello.cluster_id.empty() ? others : members).push_back(node);
  const std::vector<NodeId>& asked = members.empty() ? others : members;
  return asked[static_cast<std::size_t>(ticks / kTicksPerRequest) % asked.size()];
}

bool ClusterMember::Impl::may_found(const std::map<NodeId, PeerHello>& present) const {
  const auto& initial = nodes->config().member.initial;
  if (initial.empty() || self.witness) return false;
  // If the nodes list the initial nodes in different orders, the smallest of the first ids wins.
  NodeId founder = self.founder;
  for (const auto& [node, address] : initial) {
    if (node == id) continue;
    const auto peer = present.find(node);
    if (peer == present.end() || !peer->second.cluster_id.empty()) return false;
    if (!peer->second.founder.empty()) founder = std::min(founder, peer->second.founder);
  }
  return founder == id;
}

// Bootstraps the cluster. If this node already has content, it starts alone, and the other nodes
// get the content when they join.
Result<void> ClusterMember::Impl::found(const std::map<NodeId, PeerHello>& present) {
  const ClusterConfig& config = nodes->config();
  if (files.meta && files.meta->applied.index > kAdopted.index) {
    return fail(
        ErrorCode::corrupt,
        "its database belongs to cluster " + files.meta->cluster_id +
            ", but its log is gone. Bring back the missing log files, or run `quorate recover`.");
  }
  auto empty = files.engine->is_empty();
  if (!empty) return fail(empty);
  ClusterAssignment cluster{
      .cluster_id = wanted_cluster_id.empty() ? new_cluster_id() : wanted_cluster_id,
      .mode = config.mode};
  for (const auto& [node, address] : config.member.initial) {
    if (node != id && !*empty) continue;
    cluster.membership.put({.id = node,
                            .instance = node == id ? self.instance : present.at(node).instance,
                            .witness = node != id && present.at(node).witness,
                            .preferred = node == id,
                            .peer = address});
  }
  cluster.membership.begin_with_state();
  spdlog::info("node {} bootstraps cluster {} with {} nodes", id, cluster.cluster_id,
               cluster.membership.members.size());
  return belong(cluster, *empty ? Position{} : kAdopted);
}

Result<void> ClusterMember::Impl::belong(const ClusterAssignment& cluster, Position base) {
  if (!wanted_cluster_id.empty() && cluster.cluster_id != wanted_cluster_id) {
    return fail(ErrorCode::identity_mismatch, "it is named as a member of cluster " +
                                                  cluster.cluster_id + ", the configuration says " +
                                                  wanted_cluster_id + ".");
  }
  if (cluster.membership.format != kNewestFormat) {
    return fail(ErrorCode::identity_mismatch,
                "the cluster has an earlier format. " + std::string(kWaysToUpgrade));
  }
  const Member* member = cluster.membership.find(id);
  nodes->belong_to(cluster.cluster_id, member != nullptr && member->preferred);
  if (auto done = initialize_node_files(nodes->config().nodes.front(), files, cluster, base); !done)
    return done;
  // Closes the files.
  files = {};
  self.cluster_id = cluster.cluster_id;
  endpoint->detach(id);
  endpoint->set_hello(self);
  belongs = true;
  spdlog::info("node {} belongs to cluster {}", id, cluster.cluster_id);
  return nodes->start_node(id);
}

void ClusterMember::Impl::ask_to_join(const NodeId& asked) {
  const Member member{.id = id,
                      .instance = self.instance,
                      .witness = self.witness,
                      .voter = false,
                      .preferred = nodes->config().nodes.front().preferred_leader,
                      .peer = self.peer_address};
  endpoint->send({.from = id,
                  .to = asked,
                  .body = Call{.id = nodes->executor().random(),
                               .timeout_us = kJoinTimeoutUs,
                               .body = MemberCall{.member = member}},
                  .instance = self.instance});
}

void ClusterMember::Impl::say_what_is_awaited() const {
  const MemberConfig& member = nodes->config().member;
  const bool is_added = member.initial.empty() && member.join.empty();
  const std::string awaited = is_added
                                  ? "to be added: POST /v1/cluster/nodes on a node of the cluster"
                              : member.join.empty() ? "for the nodes that --cluster names"
                                                    : "for a member that --join names to let it in";
  spdlog::info("node {} waits {}", id, awaited);
  nodes->coordinator().detach(id, "starting", "It waits " + awaited + ".");
}

void ClusterMember::Impl::say_why_refused(const Error& refused) {
  std::string why = "The cluster cannot let it in yet: " + refused.message;
  if (refused.code == ErrorCode::no_leader)
    why += " If most nodes have lost their files, run `quorate recover` on one that has not.";
  if (std::exchange(last_failure, why) != why) spdlog::warn("node {} waits: {}", id, why);
  nodes->coordinator().detach(id, "starting", why);
}

}  // namespace quorate
