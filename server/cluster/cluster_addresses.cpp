// Where a member looks for the others, and how the cluster learns where its members are.
#include <algorithm>

#include "server/cluster/cluster_member_impl.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kTellingTime{1};
// An empty address in a change keeps the present one, and this is how a membership writes none.
constexpr const char* kNoAddress = "-";

Error refusal_of_copy(const NodeConfig& node, const Relocation& relocation) {
  return {.code = ErrorCode::identity_mismatch,
          .message = "The files of node " + node.id +
                     " are a copy: its cluster has refused them while the original was running. To "
                     "run copies as a cluster of their own, give them a --cluster with only their "
                     "own addresses. To move the node away from " +
                     relocation.former_address() +
                     ", stop the original, and then copy its files into an empty directory."};
}

}  // namespace

Result<void> ClusterMember::Impl::judge_address(const ClusterConfig& config,
                                                const std::string& address,
                                                const Membership& stored) {
  const NodeConfig& node = config.nodes.front();
  record = read_peer_record(node);
  relocation = Relocation::of(config.member, address, stored, record);
  if (!relocation) return {};
  if (!relocation->is_apart())
    return record.is_copy ? fail(refusal_of_copy(node, *relocation)) : Result<void>();
  spdlog::warn(
      "node {} is at a new address, and its command line names none of its former peers, so it "
      "will not look for them; if one of them still belongs to this cluster, name it with --join",
      id);
  return {};
}

void ClusterMember::Impl::update_addresses(const Membership& membership) {
  const auto present = present_peers();
  const Member* own = membership.find(id);
  if (own != nullptr && own->peer == self.peer_address) {
    relocation.reset();
    keep_record({.named = named_peers(nodes->config().member)});
  }
  if (relocation) relocation->note_connected(present);
  const bool is_apart = relocation && relocation->is_apart();
  for (const Member& member : membership.members) {
    if (!is_apart && member.id != id && !member.peer.empty() && !endpoint->is_reachable(member.id))
      endpoint->set_address(member.id, next_address(member));
  }
  const std::vector<Member> left =
      is_apart ? relocation->left_behind(membership, present) : std::vector<Member>();
  for (const Member& member : left) tell_address(member, kNoAddress);
  if (left.empty()) tell_addresses(membership);
}

// Where to look for a member that is not connected. It may have moved since it told the cluster its
// address, or since --cluster was written, so both are tried in turn.
std::string ClusterMember::Impl::next_address(const Member& member) const {
  const auto& configured = nodes->config().member.initial;
  const auto found =
      std::ranges::find(configured, member.id, &std::pair<NodeId, std::string>::first);
  const bool is_configured_next = ticks / kTicksPerRequest % 2 != 0;
  return found != configured.end() && is_configured_next ? found->second : member.peer;
}

// Members look for each other where the membership says they are. One that has moved may not find
// the leader, so those that it has found tell its address too.
void ClusterMember::Impl::tell_addresses(const Membership& membership) {
  std::map<NodeId, PeerHello> hellos = present_peers();
  hellos[id] = self;
  for (const auto& [node, hello] : hellos) {
    const Member* member = membership.find(node);
    if (member != nullptr && member->instance == hello.instance &&
        member->peer != hello.peer_address)
      tell_address(*member, hello.peer_address);
  }
}

void ClusterMember::Impl::tell_address(Member member, std::string address) {
  // A voter stays one.
  member.voter = false;
  member.peer = std::move(address);
  nodes->coordinator().change_member({.member = std::move(member)},
                                     {.deadline = std::chrono::steady_clock::now() + kTellingTime},
                                     [](const Result<std::uint64_t>&) {});
}

// Without the record, the node judges its next move by the stored addresses alone.
void ClusterMember::Impl::keep_record(const PeerRecord& now) {
  if (std::exchange(record, now) == now) return;
  if (auto written = write_peer_record(nodes->config().nodes.front(), now); !written)
    spdlog::warn("node {}: {}", id, written.error().message);
}

// Otherwise the copy would take the original's place as soon as that restarts, without knowing what
// it has promised since.
bool ClusterMember::Impl::leave_if_copy() {
  std::unique_ptr<SharedWitness> hosted;
  {
    const std::lock_guard lock(mutex);
    if (!relocation || !duplicates.is_certain() || is_stopping) return false;
    hosted = std::move(witness);
  }
  const Error why = refusal_of_copy(nodes->config().nodes.front(), *relocation);
  spdlog::error("node {} stops: {}", id, why.message);
  if (hosted != nullptr) hosted->stop();
  endpoint->stop();
  keep_record({.named = record.named, .is_copy = true});
  nodes->stop_node(id, "failed", why.message);
  return true;
}

}  // namespace quorate
