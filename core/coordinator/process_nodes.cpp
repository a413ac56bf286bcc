#include "core/coordinator/process_nodes.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/util/error_reason.hpp"

namespace quorate {

void ProcessNodes::attach(Node& node, DbNode* data) {
  const WriterLock lock(mutex_);
  slots_[node.id()] = {.node = &node, .data = data};
}

void ProcessNodes::mark_down(const NodeId& id, std::string state, std::string detail) {
  const WriterLock lock(mutex_);
  // A node whose state is being repaired knows no users, which must not open the doors.
  const std::uint64_t known = former_accounts_ ? former_accounts_->version() : 0;
  if (const DbNode* data = slots_[id].data) {
    auto own = data->accounts();
    if ((own ? own->version() : 0) >= known) former_accounts_ = std::move(own);
  }
  slots_[id] = {.state = std::move(state), .detail = std::move(detail)};
}

void ProcessNodes::remove(const NodeId& id) {
  const WriterLock lock(mutex_);
  slots_.erase(id);
}

std::optional<Leadership> ProcessNodes::remote_leader() const {
  Leadership best;
  bool reachable = false;
  const ReaderLock lock(mutex_);
  for (const auto& [id, slot] : slots_) {
    if (slot.node == nullptr) continue;
    Leadership known = slot.node->leadership();
    if (known.leader.empty() || known.term <= best.term) continue;
    reachable = slot.node->reaches(known.leader) && !slots_.contains(known.leader);
    best = std::move(known);
  }
  if (!reachable) return std::nullopt;
  return best;
}

std::optional<Error> ProcessNodes::removal() const {
  const ReaderLock lock(mutex_);
  const auto is_removed = [](const auto& each) { return each.second.state == "removed"; };
  if (slots_.empty() || !std::ranges::all_of(slots_, is_removed)) return std::nullopt;
  const auto& [id, slot] = *slots_.begin();
  return Error{.code = ErrorCode::node_unavailable, .message = slot.detail, .node = id};
}

Index ProcessNodes::applied_index(DatabaseId database) const {
  Index index = 0;
  const ReaderLock lock(mutex_);
  for (const auto& [id, slot] : slots_) {
    if (slot.data != nullptr) {
      index = std::max(index, slot.data->reads().own_index(database));
    } else if (slot.node != nullptr && slots_.size() == 1) {
      index = slot.node->applied_index();
    }
  }
  return index;
}

Index ProcessNodes::known_commit() const {
  Index index = 0;
  const ReaderLock lock(mutex_);
  for (const auto& [id, slot] : slots_) {
    if (slot.node != nullptr) index = std::max(index, slot.node->known_commit());
  }
  return index;
}

ConsistencyMode ProcessNodes::mode() const {
  ConsistencyMode mode = ConsistencyMode::quorum;
  Index furthest = 0;
  const ReaderLock lock(mutex_);
  for (const auto& [id, slot] : slots_) {
    if (slot.data == nullptr || slot.data->applied_index() < furthest) continue;
    furthest = slot.data->applied_index();
    mode = slot.data->mode();
  }
  return mode;
}

std::shared_ptr<const Accounts> ProcessNodes::accounts() const {
  std::shared_ptr<const Accounts> latest;
  bool lacks_catalog = false;
  const ReaderLock lock(mutex_);
  for (const auto& [id, slot] : slots_) {
    if (slot.data == nullptr) continue;
    std::shared_ptr<const Accounts> own = slot.data->accounts();
    lacks_catalog |= own == nullptr;
    if (own && (!latest || own->version() > latest->version())) latest = std::move(own);
  }
  if (lacks_catalog && (!latest || latest->version() == 0)) return nullptr;
  // At the same version, a node that has been repaired knows better.
  const bool is_behind =
      !latest || (former_accounts_ && former_accounts_->version() > latest->version());
  return is_behind ? former_accounts_ : latest;
}

ClusterStatus ProcessNodes::status() const {
  ClusterStatus best;
  const auto rank = [](const ClusterStatus& status) {
    return std::tuple(!status.source.empty(), status.term, status.leader == status.source,
                      status.commit_index);
  };
  const ReaderLock lock(mutex_);
  for (const auto& [id, slot] : slots_) {
    if (slot.node == nullptr) continue;
    ClusterStatus status = slot.node->status();
    if (rank(status) > rank(best)) best = std::move(status);
  }
  return best;
}

void ProcessNodes::add_down_nodes(ClusterStatus& status) const {
  const ReaderLock lock(mutex_);
  for (const auto& [id, slot] : slots_) {
    if (slot.node != nullptr) continue;
    const auto known = std::ranges::find(status.nodes, id, &NodeStatus::id);
    NodeStatus& node = known == status.nodes.end()
                           ? status.nodes.emplace_back(NodeStatus{.id = id, .role = "learner"})
                           : *known;
    node.state = slot.state;
    node.detail = slot.detail;
  }
}

Result<void> ProcessNodes::check_ready() const {
  ErrorCode code = ErrorCode::node_unavailable;
  std::string lacks;
  ErrorReason reason = ErrorReason::none;
  const ReaderLock lock(mutex_);
  for (const auto& [id, slot] : slots_) {
    const bool is_witness = slot.node != nullptr && slot.data == nullptr;
    // A witness that runs beside a data node does not count; the data node does.
    if (is_witness && slots_.size() > 1) continue;
    if (!lacks.empty()) lacks += ' ';
    const bool lacks_main = slot.data != nullptr && slot.data->lacks_only_main();
    if (lacks_main) {
      code = ErrorCode::not_supported;
      reason = ErrorReason::database_not_open;
    }
    if (slot.node == nullptr) {
      lacks += "Node " + id + " is down (" + slot.state + "). " + slot.detail;
    } else if (slot.node->has_caught_up()) {
      return {};
    } else if (slot.node->is_stalled()) {
      lacks += "The database of node " + id + " does not respond. Its disk may hang.";
    } else if (lacks_main) {
      lacks += "Node " + id + " has no usable copy of main at the moment.";
    } else if (const NodeId leader = slot.node->leadership().leader; leader.empty()) {
      if (code != ErrorCode::not_supported) code = ErrorCode::no_leader;
      lacks += "Node " + id + " knows no leader.";
    } else if (leader == id) {
      lacks += "Node " + id + " has just become the leader.";
    } else {
      lacks.append("Node " + id + " is catching up with ").append(leader).append(", the leader.");
    }
    const std::string detail = slot.data == nullptr ? "" : slot.data->view().detail;
    if (!detail.empty()) lacks += ' ' + detail;
  }
  return fail(code, reason, std::move(lacks));
}

}  // namespace quorate
