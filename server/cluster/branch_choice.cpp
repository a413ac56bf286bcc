#include "server/cluster/branch_choice.hpp"

#include <algorithm>
#include <utility>

namespace quorate {

std::set<std::string> named_addresses(const MemberConfig& member) {
  std::set<std::string> named(member.join.begin(), member.join.end());
  for (const auto& [node, address] : member.initial) named.insert(address);
  return named;
}

BranchChoice::BranchChoice(const MemberConfig& member, const std::string& address,
                           Membership stored, const PeerRecord& record)
    : stored_(std::move(stored)) {
  const auto is_known = [&](const std::string& peer) {
    return record.named.contains(peer) ||
           std::ranges::count(stored_.members, peer, &Member::peer) != 0;
  };
  const std::set<std::string> named = named_addresses(member);
  const Member* self = stored_.find(member.id);
  // Nodes that ran in one process have no addresses.
  const bool has_moved = self != nullptr && !self->peer.empty() && self->peer != address;
  is_apart_ = has_moved && stored_.members.size() > 1 && !named.empty() &&
              std::ranges::none_of(named, is_known);
  const std::uint32_t former = record.branch.value_or(0);
  if (record.branch || is_apart_)
    possible_ = {.oldest = former, .newest = is_apart_ ? former + 1 : former};
}

Result<void> BranchChoice::admit(const NodeId& self, const PeerHello& hello) const {
  const bool is_older = hello.branches.newest < possible_.oldest;
  if (!is_older && hello.branches.oldest <= possible_.newest) return {};
  const NodeId& left = is_older ? self : hello.node;
  const NodeId& stayed = is_older ? hello.node : self;
  return fail(ErrorCode::identity_mismatch,
              "Node " + left + " has run in a copy of the cluster, at other addresses, and node " +
                  stayed + " has not. To join the other's cluster, either needs to start " +
                  "without its files.");
}

void BranchChoice::note_connected(const PeerHello& hello) {
  possible_ = {.oldest = std::max(possible_.oldest, hello.branches.oldest),
               .newest = std::min(possible_.newest, hello.branches.newest)};
  if (hello.cluster_id.empty() || !std::exchange(is_apart_, false)) return;
  // The command line may only have other names for the addresses that are stored.
  const Member* member = stored_.find(hello.node);
  if (member != nullptr && member->peer == hello.peer_address) possible_.newest = possible_.oldest;
  choose();
}

void BranchChoice::note_moved() {
  if (std::exchange(is_apart_, false)) possible_.newest = possible_.oldest;
}

void BranchChoice::choose() {
  is_apart_ = false;
  if (possible_.newest == kAny) possible_.newest = possible_.oldest;
  possible_.oldest = possible_.newest;
}

}  // namespace quorate
