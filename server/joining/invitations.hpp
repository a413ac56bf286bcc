// Decides how the accounts change when a join token is created or used. Pure functions. A change
// commits only on the accounts that it was made from, so a token cannot be used twice.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "core/data/answers.hpp"
#include "server/joining/admission_records.hpp"
#include "server/joining/join_token.hpp"

namespace quorate {

inline constexpr std::size_t kMostInvitations = 1'000;

// What the leader knows.
struct Roster {
  const Accounts* accounts = nullptr;
  std::span<const NodeStatus> members;
  // Unix time.
  std::int64_t now_ms = 0;
};

// Also forgets invitations that expired a week ago. Errors: limit_exceeded; not_found or
// identity_mismatch (the node to replace does not exist, or runs).
Result<AccountsChange> invite(const Roster& roster, const Invitation& invitation);

struct JoinRequest {
  JoinToken token;
  // A secret of the machine that asks. With the same one, it may retry.
  std::string attempt;
  // See key_digest().
  std::string key;
  // Empty: the first of n1, n2, ... that no node has had.
  NodeId node = {};
  bool is_witness = false;
};

struct Admission {
  NodeId node;
  // Empty for a retry.
  AccountsChange change = {};
};

// Errors: not_permitted (the token is wrong, used or expired), identity_mismatch (the id is in use,
// or does not fit the token).
Result<Admission> redeem(const Roster& roster, const JoinRequest& request);

// Makes the change also revoke the unused join tokens of each admin whom it removes or demotes.
void withdraw_invitations(const Accounts& before, AccountsChange& change);

// Returns the record with which only this key is accepted for the node.
NodeKey with_key(const Accounts& accounts, const NodeId& node, const std::string& key);

}  // namespace quorate
