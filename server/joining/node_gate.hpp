// Decides which certificates of the cluster's CA may connect as nodes. Thread-safe; never blocks.
//
// A key that was removed or replaced is always refused. So is a key that the cluster has not
// admitted, with one exception: a node that was away has not heard of the latest members, and one
// of them may lead. So without a leader, it trusts the CA about peers that say they are members.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>

#include "core/cluster/accounts.hpp"
#include "core/cluster/membership.hpp"
#include "server/peer/peer_options.hpp"

namespace quorate {

class NodeGate {
 public:
  struct Options {
    // The nodes have the CA's key, so a certificate alone proves too little.
    bool needs_admission = false;
    // The nodes that --cluster names.
    std::set<NodeId> initial = {};
  };

  struct View {
    // Null if this process does not know them yet.
    std::shared_ptr<const Accounts> accounts = {};
    // Empty while this process belongs to no cluster.
    Membership membership = {};
    NodeId leader = {};
  };

  explicit NodeGate(Options options) : options_(std::move(options)) {}

  void follow(View view);
  // Errors, which say what to do: not_found if the key was removed or replaced, else not_permitted.
  Result<void> admit(const PeerHello& hello);
  // Returns the key with which that member last connected to this process, or an empty text.
  std::string key_of(const NodeId& member) const;

  // A peer has refused this node's own key for good. That holds until this node knows a leader,
  // because an admin may have added it again without that peer's knowledge.
  void note_expelled(const std::string& why);
  // Error: node_unavailable. Such a node must not serve its old data to its old users.
  Result<void> check_not_expelled() const;

 private:
  Result<void> judge(const PeerHello& hello) const;
  bool is_the_member(const PeerHello& hello) const;

  Options options_;
  // Changes with `why_expelled_`. Every request reads it.
  std::atomic<bool> is_expelled_ = false;
  // Guards all members below.
  mutable std::mutex mutex_;
  View view_;
  std::map<NodeId, std::string> keys_;
  std::string why_expelled_;
};

}  // namespace quorate
