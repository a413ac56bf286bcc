#include "server/cluster/member_admission.hpp"

#include "base/json/json_writer.hpp"
#include "server/access/audit_log.hpp"
#include "server/joining/node_gate.hpp"

namespace quorate {
namespace {

// RemovalCheck needs about half of it.
constexpr std::chrono::seconds kLeavingTime{8};

}  // namespace

MemberAdmission::MemberAdmission(NodeId own, const MemberServices& services,
                                 const Membership& stored)
    : own_(std::move(own)), audit_(&services.audit), gate_(services.gate) {
  if (gate_ != nullptr) gate_->follow({.membership = stored});
}

Result<void> MemberAdmission::admit(const PeerHello& hello) {
  return gate_ == nullptr ? Result<void>() : gate_->admit(hello);
}

void MemberAdmission::note_expelled(const std::string& why) {
  if (gate_ != nullptr) gate_->note_expelled(why);
}

void MemberAdmission::follow(const Cluster& cluster, const Membership& membership) {
  if (gate_ == nullptr) return;
  gate_->follow({.accounts = cluster.known_accounts(),
                 .membership = membership,
                 .leader = cluster.known_status().leader});
}

std::vector<NodeId> MemberAdmission::overstayed(const std::map<NodeId, PeerHello>& peers,
                                                const std::map<NodeId, Instance>& removed) {
  const auto now = std::chrono::steady_clock::now();
  const auto earlier = std::exchange(refused_since_, {});
  std::vector<NodeId> ending;
  for (const auto& [node, hello] : peers) {
    if (admit(hello)) continue;
    const auto since = earlier.contains(node) ? earlier.at(node) : now;
    refused_since_[node] = since;
    // The hello of a member may predate its joining.
    const bool was_member =
        !hello.cluster_id.empty() || (removed.contains(node) && removed.at(node) == hello.instance);
    if (!was_member || now - since >= kLeavingTime) ending.push_back(node);
  }
  return ending;
}

void MemberAdmission::audit_joins(const Cluster& cluster, const Membership& before,
                                  const Membership& after) const {
  if (before.members.empty() || cluster.known_status().leader != own_) return;
  for (const Member& member : after.members) {
    const Member* former = before.find(member.id);
    if (former != nullptr && former->instance == member.instance) continue;
    std::string answer = R"({"node":")" + member.id + R"(","instance":")" +
                         to_text(member.instance) + R"(","peer":)";
    append_json_string(answer, member.peer);
    answer += '}';
    audit_->record({.what = "node_joined", .answer = answer});
  }
}

}  // namespace quorate
