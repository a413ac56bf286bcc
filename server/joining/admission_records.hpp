// What a cluster remembers about who may be a node: invitations, and the keys of nodes. Plain
// values.
//
// They are replicated with the accounts, which every process has, witnesses too. Each is encoded as
// a token of a user that cannot exist, so nobody can log in with it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/cluster/accounts.hpp"
#include "core/cluster/membership.hpp"

namespace quorate {

// The stored part of a join token.
struct Invitation {
  std::string id;
  std::string secret_digest;
  // Unix time.
  std::int64_t expires_ms = 0;
  // The node whose place the new one takes; empty for an additional node.
  NodeId replaces = {};
  // Both are empty until it is used. The digest lets that machine alone retry its request.
  NodeId used_by = {};
  std::string attempt_digest = {};
  // The admin's name. Release 0.4 has not recorded it.
  std::string created_by = {};
};

struct NodeKey {
  NodeId node;
  // See key_digest(). Empty: any key that the CA has certified for this node.
  std::string key = {};
  // Unix time; 0 unless the node was removed. It is set just before the membership changes.
  std::int64_t removed_ms = 0;
  // Keys of earlier nodes with this id, the latest last.
  std::vector<std::string> former_keys = {};
};

std::optional<Invitation> find_invitation(const Accounts& accounts, const std::string& id);
std::vector<Invitation> all_invitations(const Accounts& accounts);
std::optional<NodeKey> find_node_key(const Accounts& accounts, const NodeId& node);

void put(AccountsChange& change, const Invitation& invitation);
void put(AccountsChange& change, const NodeKey& key);

// Records that every node with a known key is removed, except `kept`.
void remove_other_nodes(const Accounts& before, const NodeId& kept, std::int64_t now_ms,
                        AccountsChange& change);

// Whether the token is the encoding of an Invitation, or of a NodeKey.
bool is_invitation(const Token& token);
bool is_node_key(const Token& token);

}  // namespace quorate
