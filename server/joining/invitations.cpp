#include "server/joining/invitations.hpp"

#include <algorithm>
#include <chrono>

#include "base/secrets/secrets.hpp"
#include "server/joining/host_tokens.hpp"

namespace quorate {
namespace {

// So long, the error for a token still says that it was used or has expired.
constexpr std::chrono::milliseconds kInvitationMemory = std::chrono::days(7);
constexpr std::size_t kMostFormerKeys = 16;
constexpr const char* kCreateAnother = " Create another with `quorate cluster token`.";

const NodeStatus* find_member(const Roster& roster, const NodeId& node) {
  const auto found = std::ranges::find(roster.members, node, &NodeStatus::id);
  return found == roster.members.end() ? nullptr : &*found;
}

// A node may have got its certificate, and not have started yet.
bool is_taken(const Roster& roster, const NodeId& node) {
  const std::optional<NodeKey> key = find_node_key(*roster.accounts, node);
  return find_member(roster, node) != nullptr || (key && key->removed_ms == 0);
}

Result<void> check_replaceable(const Roster& roster, const NodeId& node) {
  if (!is_taken(roster, node))
    return fail(ErrorCode::not_found, "Node " + node + " is not a member of this cluster.");
  const NodeStatus* member = find_member(roster, node);
  if (member == nullptr || member->state == "unreachable" || member->state == "unknown" ||
      member->state == "stopped")
    return {};
  return fail(ErrorCode::identity_mismatch, "Node " + node + " is in the state " + member->state +
                                                ", so it cannot be replaced. Stop it first.");
}

NodeId unused_id(const Roster& roster) {
  for (std::size_t number = 1;; ++number) {
    NodeId node = "n" + std::to_string(number);
    if (find_member(roster, node) == nullptr && !find_node_key(*roster.accounts, node)) return node;
  }
}

Result<NodeId> id_for(const Roster& roster, const Invitation& invitation,
                      const JoinRequest& request) {
  const NodeId& replaced = invitation.replaces;
  if (replaced.empty()) {
    if (request.node.empty()) return unused_id(roster);
    if (!is_taken(roster, request.node)) return request.node;
    return fail(
        ErrorCode::identity_mismatch,
        "The cluster already has a node " + request.node +
            ". Choose another id, or create a token with `quorate cluster token --replace " +
            request.node + "`.");
  }
  if (!request.node.empty() && request.node != replaced) {
    return fail(ErrorCode::identity_mismatch,
                "The token replaces node " + replaced + ", so the new node gets that id.");
  }
  if (auto allowed = check_replaceable(roster, replaced); !allowed) return fail(allowed);
  const NodeStatus* member = find_member(roster, replaced);
  if (member == nullptr || (member->role == "witness") == request.is_witness) return replaced;
  return fail(ErrorCode::identity_mismatch,
              "The token replaces node " + replaced +
                  (request.is_witness ? ", which is a data node. Join without --witness."
                                      : ", which is a witness. Join with --witness."));
}

}  // namespace

Result<AccountsChange> invite(const Roster& roster, const Invitation& invitation) {
  if (!invitation.replaces.empty()) {
    if (auto allowed = check_replaceable(roster, invitation.replaces); !allowed)
      return fail(allowed);
  }
  AccountsChange change;
  std::vector<Invitation> others = all_invitations(*roster.accounts);
  // At the limit, the oldest that has expired makes room.
  std::ranges::sort(others, {}, &Invitation::expires_ms);
  std::size_t kept = others.size();
  for (const Invitation& other : others) {
    const std::int64_t memory_ms = kept >= kMostInvitations ? 0 : kInvitationMemory.count();
    if (other.expires_ms + memory_ms > roster.now_ms) break;
    change.tokens.emplace(other.id, std::nullopt);
    --kept;
  }
  if (kept >= kMostInvitations) {
    return fail(ErrorCode::limit_exceeded, "At most " + std::to_string(kMostInvitations) +
                                               " join tokens may exist that have not expired.");
  }
  put(change, invitation);
  return change;
}

Result<Admission> redeem(const Roster& roster, const JoinRequest& request) {
  const auto refuse = [](const std::string& why) {
    return fail(ErrorCode::not_permitted, why + kCreateAnother);
  };
  std::optional<Invitation> invitation = find_invitation(*roster.accounts, request.token.id);
  if (!invitation || !is_same(secret_digest(request.token.secret), invitation->secret_digest))
    return refuse("The cluster does not know this join token: it was altered or revoked.");
  // The key is part of it, so that a retry cannot get a certificate for another one.
  const std::string attempt_digest = secret_digest(request.key + request.attempt);
  const bool has_expired = roster.now_ms >= invitation->expires_ms;
  if (!invitation->used_by.empty()) {
    const std::optional<NodeKey> key = find_node_key(*roster.accounts, invitation->used_by);
    const bool stands = key && key->key == request.key && key->removed_ms == 0 && !has_expired;
    if (stands && is_same(attempt_digest, invitation->attempt_digest))
      return Admission{.node = invitation->used_by};
    return refuse("This join token has already been used, by node " + invitation->used_by + ".");
  }
  if (has_expired) return refuse("This join token has expired.");
  const Result<NodeId> node = id_for(roster, *invitation, request);
  if (!node) return fail(node);
  invitation->used_by = *node;
  invitation->attempt_digest = attempt_digest;
  Admission admission{.node = *node};
  put(admission.change, *invitation);
  put(admission.change, with_key(*roster.accounts, *node, request.key));
  if (!invitation->replaces.empty()) revoke_host_tokens(*roster.accounts, *node, admission.change);
  return admission;
}

void withdraw_invitations(const Accounts& before, AccountsChange& change) {
  for (const auto& [name, after] : change.users) {
    const User* const user = before.users().find(name);
    if (user == nullptr || user->role != UserRole::admin) continue;
    if (after && after->role == UserRole::admin) continue;
    for (const Invitation& invitation : all_invitations(before)) {
      if (invitation.created_by == name && invitation.used_by.empty())
        change.tokens[invitation.id].reset();
    }
  }
}

NodeKey with_key(const Accounts& accounts, const NodeId& node, const std::string& key) {
  NodeKey record = find_node_key(accounts, node).value_or(NodeKey{.node = node});
  std::vector<std::string>& former = record.former_keys;
  if (!record.key.empty()) former.push_back(record.key);
  std::erase(former, key);
  if (former.size() > kMostFormerKeys) former.erase(former.begin());
  record.key = key;
  record.removed_ms = 0;
  return record;
}

}  // namespace quorate
