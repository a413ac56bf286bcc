#include "server/cluster/cluster_log.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

namespace quorate {
namespace {

// Leaves out a failure of the backup, which logs it at a pace of its own.
std::string finding_of(const NodeStatus& node) {
  std::string text = node.detail.substr(0, node.detail.find("The backup is not up to date"));
  if (text.ends_with(' ')) text.pop_back();
  return text;
}

}  // namespace

void ClusterLog::note(const ClusterStatus& status) {
  if (status.leader.empty()) {
    if (!last_.leader.empty())
      spdlog::info("no leader is known here any more; it was node {}", last_.leader);
    last_.leader.clear();
    return;
  }
  if (status.leader != last_.leader)
    spdlog::info("node {} is the leader, in term {}", status.leader, status.term);
  if (status.mode != last_.mode && !last_.nodes.empty())
    spdlog::info("the mode is now {}", to_string(status.mode));
  if (!last_.nodes.empty()) note_members(status.nodes);
  note_troubles(status.nodes);
  last_ = status;
}

// Tells what keeps a node from catching up, and what the leader has found. A node that stops
// reports that by itself.
void ClusterLog::note_troubles(const std::vector<NodeStatus>& nodes) {
  for (const NodeStatus& node : nodes) {
    const auto before = std::ranges::find(last_.nodes, node.id, &NodeStatus::id);
    const bool is_new =
        before == last_.nodes.end() || before->detail != node.detail || before->state != node.state;
    // Every node that joins begins as a learner without data.
    const auto level = node.role == "learner" ? spdlog::level::info : spdlog::level::warn;
    if (is_new && node.state == "catching_up" && !node.detail.empty())
      spdlog::log(level, "node {} is behind: {}", node.id, node.detail);
    else if (node.role == "leader" && !finding_of(node).empty() &&
             (before == last_.nodes.end() || finding_of(*before) != finding_of(node)))
      spdlog::warn("the leader, node {}, reports: {}", node.id, finding_of(node));
  }
}

void ClusterLog::note_members(const std::vector<NodeStatus>& nodes) {
  for (const NodeStatus& node : nodes) {
    const auto before = std::ranges::find(last_.nodes, node.id, &NodeStatus::id);
    if (before == last_.nodes.end()) {
      spdlog::info("node {} has joined as a {}", node.id, node.role);
    } else if (before->role == "learner" && node.role != "learner") {
      spdlog::info("node {} votes now", node.id);
    } else if (before->out != node.out) {
      spdlog::info("dual_write {} node {}", node.out ? "continues without" : "waits again for",
                   node.id);
    }
  }
  for (const NodeStatus& former : last_.nodes) {
    if (std::ranges::find(nodes, former.id, &NodeStatus::id) == nodes.end())
      spdlog::info("node {} has been removed", former.id);
  }
}

}  // namespace quorate
