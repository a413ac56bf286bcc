#include "server/joining/node_gate.hpp"

#include <algorithm>

#include "server/joining/admission_records.hpp"
#include "server/tls/certificate_authority.hpp"

namespace quorate {
namespace {

std::unexpected<Error> refuse_node(ErrorCode code, const PeerHello& hello, const std::string& why,
                                   bool has_tokens) {
  const std::string remedy =
      has_tokens ? "If that lasts, join the machine with a new token and an empty data directory."
                 : "To add it again, give it a new certificate, or POST /v1/cluster/nodes.";
  return fail(code,
              "The certificate of node " + hello.node + " is refused: " + why + ". " + remedy);
}

bool is_issued_after(const PeerCertificate& certificate, std::int64_t time_ms) {
  return certificate.begin_s + kCertificateBackdating.count() > time_ms / 1'000;
}

}  // namespace

void NodeGate::follow(View view) {
  const std::lock_guard lock(mutex_);
  view_ = std::move(view);
  if (!view_.leader.empty()) is_expelled_ = false;
}

void NodeGate::note_expelled(const std::string& why) {
  const std::lock_guard lock(mutex_);
  why_expelled_ = why;
  is_expelled_ = view_.leader.empty();
}

Result<void> NodeGate::check_not_expelled() const {
  if (!is_expelled_) return {};
  const std::lock_guard lock(mutex_);
  return fail(ErrorCode::node_unavailable, why_expelled_);
}

Result<void> NodeGate::admit(const PeerHello& hello) {
  const std::lock_guard lock(mutex_);
  Result<void> verdict = judge(hello);
  if (verdict && is_the_member(hello)) keys_[hello.node] = hello.certificate.key;
  return verdict;
}

std::string NodeGate::key_of(const NodeId& member) const {
  const std::lock_guard lock(mutex_);
  const auto found = keys_.find(member);
  return found == keys_.end() ? "" : found->second;
}

bool NodeGate::is_the_member(const PeerHello& hello) const {
  const Member* member = view_.membership.find(hello.node);
  return member != nullptr && member->instance == hello.instance;
}

Result<void> NodeGate::judge(const PeerHello& hello) const {
  if (view_.membership.members.empty()) return {};
  const bool is_strict = options_.needs_admission;
  const bool is_expected =
      view_.membership.find(hello.node) != nullptr || options_.initial.contains(hello.node);
  const bool says_it_belongs = !hello.cluster_id.empty();
  if (!view_.accounts) {
    if (says_it_belongs || view_.membership.find(hello.node) != nullptr) return {};
    return fail(ErrorCode::not_permitted,
                "This node has not heard from a leader yet, so it cannot let new nodes in.");
  }
  const std::string& key = hello.certificate.key;
  const std::optional<NodeKey> record = find_node_key(*view_.accounts, hello.node);
  const bool may_be_behind = view_.leader.empty() || view_.leader == hello.node;
  const auto refuse_unless_behind = [&](const std::string& why) -> Result<void> {
    if (may_be_behind && says_it_belongs) return {};
    return refuse_node(ErrorCode::not_permitted, hello, why, is_strict);
  };
  const std::string unknown = "its key is not among the admitted ones";
  if (!record) return is_expected || !is_strict ? Result<void>() : refuse_unless_behind(unknown);
  if (std::ranges::find(record->former_keys, key) != record->former_keys.end())
    return refuse_node(ErrorCode::not_found, hello, "another machine has taken its place",
                       is_strict);
  const bool fits = !is_strict || record->key.empty() || record->key == key;
  // A removal may have failed after it was recorded.
  if (record->removed_ms == 0 || is_the_member(hello))
    return fits ? Result<void>() : refuse_unless_behind(unknown);
  const std::string removed = "the node was removed from the cluster";
  if (record->key == key) return refuse_node(ErrorCode::not_found, hello, removed, is_strict);
  if (!is_strict && is_issued_after(hello.certificate, record->removed_ms)) return {};
  return refuse_unless_behind(removed);
}

}  // namespace quorate
