// The nodes of this process, which come and go, and what they know together.
//
// Thread-safe. A node that is passed to a function is valid only during that call.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/util/checked_shared_mutex.hpp"
#include "core/node/db_node.hpp"

namespace quorate {

class ProcessNodes {
 public:
  // `data` is the same node, or null for a witness.
  void attach(Node& node, DbNode* data);
  // These wait until no call uses the node.
  void mark_down(const NodeId& id, std::string state, std::string detail);
  void remove(const NodeId& id);

  // Calls `use` with the leader and returns true, if it is one of these nodes.
  template <typename Use>
  bool with_leader(Use use) const;
  // The same with the node `wanted` or, if that is empty, any node that can read this database,
  // preferably the leader.
  template <typename Use>
  bool with_reader(const NodeId& wanted, DatabaseId database, Use use) const;
  // Calls `use` with each running node, until it returns true. Returns whether it has.
  template <typename Use>
  bool with_any(Use use) const;
  template <typename Use>
  void for_each_data_node(Use use) const;
  // Returns what `use` makes of the latest catalog, or its default if there is none.
  template <typename Use>
  auto read_latest_catalog(Use use) const;

  // Returns the leader of the highest term that a node knows, if that leader is in another process
  // and reachable.
  std::optional<Leadership> remote_leader() const;
  // Returns the error for requests, if all nodes were removed from the cluster.
  std::optional<Error> removal() const;
  Index applied_index(DatabaseId database) const;
  Index known_commit() const;
  // As known by the data node that has applied the most.
  ConsistencyMode mode() const;
  // Returns null if this process has never had a data node, or if that lacks its catalog.
  std::shared_ptr<const Accounts> accounts() const;
  // Returns the leader's view or, without a leader here, that of the node that is furthest ahead.
  ClusterStatus status() const;
  // Adds the nodes that are down, about which this process knows more than the leader.
  void add_down_nodes(ClusterStatus& status) const;
  // The error is not_supported, with the reason database_not_open, if a node has caught up, and
  // only `main` keeps it from being ready.
  Result<void> check_ready() const;

 private:
  struct Slot {
    // Null if the node is down.
    Node* node = nullptr;
    // The same node, if it is a data node.
    DbNode* data = nullptr;
    std::string state = "running";
    std::string detail = {};
  };

  // Held shared while a node is called.
  mutable SharedMutex mutex_;
  std::map<NodeId, Slot> slots_ GUARDED_BY(mutex_);
  // As a node knew them when it went down.
  std::shared_ptr<const Accounts> former_accounts_ GUARDED_BY(mutex_);
};

template <typename Use>
bool ProcessNodes::with_leader(Use use) const {
  const ReaderLock lock(mutex_);
  DbNode* leader = nullptr;
  for (const auto& [id, slot] : slots_) {
    if (slot.data == nullptr || !slot.data->leads()) continue;
    // One whose disk hangs does not know that another one was elected.
    const bool is_latest =
        leader == nullptr || slot.data->leadership().term > leader->leadership().term;
    if (is_latest) leader = slot.data;
  }
  if (leader != nullptr) use(*leader);
  return leader != nullptr;
}

template <typename Use>
bool ProcessNodes::with_reader(const NodeId& wanted, DatabaseId database, Use use) const {
  bool is_used = false;
  const auto use_if_it_serves = [&](DbNode& leader) {
    is_used = leader.serves(database);
    if (is_used) use(leader);
  };
  if (wanted.empty() && with_leader(use_if_it_serves) && is_used) return true;
  const ReaderLock lock(mutex_);
  for (const auto& [id, slot] : slots_) {
    if (slot.data == nullptr || !slot.data->serves(database) || (!wanted.empty() && wanted != id))
      continue;
    use(*slot.data);
    return true;
  }
  return false;
}

template <typename Use>
bool ProcessNodes::with_any(Use use) const {
  const ReaderLock lock(mutex_);
  for (const auto& [id, slot] : slots_) {
    if (slot.node != nullptr && use(*slot.node)) return true;
  }
  return false;
}

template <typename Use>
void ProcessNodes::for_each_data_node(Use use) const {
  const ReaderLock lock(mutex_);
  for (const auto& [id, slot] : slots_) {
    if (slot.data != nullptr) use(*slot.data);
  }
}

template <typename Use>
auto ProcessNodes::read_latest_catalog(Use use) const {
  const ReaderLock lock(mutex_);
  const NodeCatalog* latest = nullptr;
  for (const auto& [id, slot] : slots_) {
    if (slot.data == nullptr || !slot.data->catalog().is_known()) continue;
    if (latest == nullptr || slot.data->catalog().index() > latest->index())
      latest = &slot.data->catalog();
  }
  using Read = decltype(latest->read(use));
  return latest == nullptr ? Read() : latest->read(use);
}

}  // namespace quorate
