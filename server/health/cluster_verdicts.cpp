#include "server/health/cluster_verdicts.hpp"

#include <algorithm>
#include <optional>

namespace quorate {
namespace {

bool is_voter(const NodeStatus& node) {
  return node.role != "learner";
}

bool is_data_voter(const NodeStatus& node) {
  return is_voter(node) && node.role != "witness";
}

bool runs(const NodeStatus& node) {
  return node.state == "running";
}

// A node need not have applied the log to store the next entry.
bool stores_entries(const NodeStatus& node, std::uint64_t commit_index) {
  const bool is_up =
      node.state == "starting" || node.state == "catching_up" || node.state == "repairing";
  return runs(node) || (is_up && node.match_index >= commit_index);
}

std::optional<Verdict> without_leader(const ClusterStatus& status, CommitRules rules) {
  if (status.leader.empty())
    return Verdict{.reason = HealthReason::no_leader, .detail = "No leader is known."};
  if (rules.is_shared || status.source == status.leader) return std::nullopt;
  return Verdict{.reason = HealthReason::leader_silent,
                 .detail = "The leader, " + status.leader + ", does not respond."};
}

// Judges a cluster that has only the nodes for which `counts` returns true.
template <typename Counts>
Verdict judge_nodes(const ClusterStatus& status, CommitRules rules, Counts counts) {
  std::size_t voters = 0;
  std::size_t counted = 0;
  std::string missing;
  for (const NodeStatus& node : status.nodes) {
    if (!is_voter(node)) continue;
    ++voters;
    if (counts(node)) {
      ++counted;
    } else {
      missing += (missing.empty() ? "" : ", ") + node.id;
    }
  }
  if (counted <= voters / 2) {
    return {.reason = HealthReason::no_majority,
            .detail = "There is no majority without " + missing + "."};
  }
  if (status.mode != ConsistencyMode::dual_write || rules.degrades) return {};
  for (const NodeStatus& node : status.nodes) {
    if (!is_data_voter(node) || node.out || (counts(node) && runs(node))) continue;
    return {.reason = HealthReason::node_required,
            .detail = "In dual_write mode, every write requires " + node.id + "."};
  }
  return {};
}

// A leader needs a link to each node of its majority.
template <typename Counts>
Verdict judge_links(const ClusterStatus& status, Counts counts) {
  const std::ptrdiff_t voters = std::ranges::count_if(status.nodes, is_voter);
  std::string detail;
  for (const NodeStatus& node : status.nodes) {
    if (!is_data_voter(node) || !counts(node)) continue;
    std::ptrdiff_t reached = 0;
    for (const NodeStatus& other : status.nodes) {
      if (!is_voter(other) || !counts(other)) continue;
      if (std::ranges::count(node.missing_links, other.id) == 0) {
        ++reached;
      } else {
        detail = "The others could not elect a leader: " + node.id + " cannot reach " + other.id;
      }
    }
    if (reached > voters / 2) return {};
  }
  return {.reason = HealthReason::missing_link, .detail = detail + "."};
}

HealthReason reason_of_refusal(ErrorCode code) {
  return code == ErrorCode::disk_full ? HealthReason::disk_full : HealthReason::node_required;
}

}  // namespace

Verdict can_commit(const ClusterStatus& status, CommitRules rules) {
  if (auto verdict = without_leader(status, rules)) return *verdict;
  if (const auto& refusal = status.write_refusal)
    return {.reason = reason_of_refusal(refusal->code), .detail = refusal->message};
  if (rules.is_shared) return {};
  return judge_nodes(status, rules, [&status](const NodeStatus& node) {
    return stores_entries(node, status.commit_index);
  });
}

Verdict safe_to_stop(const ClusterStatus& status, CommitRules rules,
                     const std::set<std::string>& stopped) {
  if (rules.is_shared) return {};
  if (auto verdict = without_leader(status, rules)) return *verdict;
  const auto remains = [&stopped](const NodeStatus& node) {
    return runs(node) && !stopped.contains(node.id);
  };
  if (Verdict verdict = judge_nodes(status, rules, remains); !verdict.is_ok()) return verdict;
  const auto has_data = [&](const NodeStatus& node) {
    return is_data_voter(node) && remains(node);
  };
  if (std::ranges::any_of(status.nodes, has_data)) return judge_links(status, remains);
  return {.reason = HealthReason::last_copy, .detail = "No other running node has the data."};
}

}  // namespace quorate
