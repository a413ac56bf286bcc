// Decides which certificates of the cluster's CA may connect as nodes. Thread-safe; never blocks.
//
// A key that was removed or replaced is always refused. So is a key that the cluster has not
// admitted, with one exception: a node that was away has not heard of the latest members, and one
// of them may lead. So without a leader, it trusts the CA about peers that say they are members.
#pragma once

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
  // Error: not_permitted, which says what to do.
  Result<void> admit(const PeerHello& hello);
  // Returns the key with which that member last connected to this process, or an empty text.
  std::string key_of(const NodeId& member) const;

 private:
  Result<void> judge(const PeerHello& hello) const;
  bool is_the_member(const PeerHello& hello) const;

  Options options_;
  // Guards all members below.
  mutable std::mutex mutex_;
  View view_;
  std::map<NodeId, std::string> keys_;
};

}  // namespace quorate
