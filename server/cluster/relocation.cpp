#include "server/cluster/relocation.hpp"

#include <algorithm>

namespace quorate {

std::set<std::string> named_peers(const MemberConfig& member) {
  std::set<std::string> named(member.join.begin(), member.join.end());
  for (const auto& [node, address] : member.initial) {
    if (node != member.id) named.insert(address);
  }
  return named;
}

std::optional<Relocation> Relocation::of(const MemberConfig& member, const std::string& address,
                                         const Membership& stored, const PeerRecord& record) {
  const Member* self = stored.find(member.id);
  const auto can_be_dialed = [self](const Member& other) {
    return &other != self && !other.peer.empty();
  };
  if (self == nullptr || self->peer == address ||
      std::ranges::none_of(stored.members, can_be_dialed))
    return std::nullopt;
  Relocation moved;
  moved.id_ = member.id;
  moved.former_address_ = self->peer;
  moved.stored_ = stored;
  moved.named_ = named_peers(member);
  const auto is_known = [&](const std::string& peer) {
    return record.named.contains(peer) ||
           std::ranges::count(stored.members, peer, &Member::peer) != 0;
  };
  const bool names_any = !member.initial.empty() || !member.join.empty();
  const bool names_known =
      std::ranges::any_of(member.join, is_known) ||
      std::ranges::any_of(member.initial, is_known, &std::pair<NodeId, std::string>::second);
  moved.is_apart_ = names_any && !names_known && moved.named_ != record.named;
  return moved;
}

void Relocation::note_connected(const Peers& present) {
  for (const auto& [node, hello] : present) {
    const Member* member = stored_.find(node);
    if (member != nullptr && member->peer == hello.peer_address) is_apart_ = false;
  }
}

std::vector<Member> Relocation::left_behind(const Membership& membership,
                                            const Peers& present) const {
  std::vector<Member> members;
  for (const Member& member : membership.members) {
    const auto peer = present.find(member.id);
    const bool is_there = peer != present.end() && peer->second.peer_address == member.peer;
    const bool is_inherited = member.id == id_ ? member.peer == former_address_
                                               : !is_there && !named_.contains(member.peer);
    if (is_apart_ && is_inherited && !member.peer.empty()) members.push_back(member);
  }
  return members;
}

void DuplicateWatch::note_refused(const NodeId& peer, Clock::time_point now) {
  const PeerTimes times;
  const Clock::time_point first = first_refusals_.try_emplace(peer, now).first->second;
  if (now - first > times.silence + 2 * times.ping) is_certain_ = true;
}

}  // namespace quorate
