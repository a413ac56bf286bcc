#include "server/settings/settings_status.hpp"

#include <algorithm>
#include <optional>

#include "server/settings/node_settings.hpp"

namespace quorate {
namespace {

// Returns a clause about what has another value than this one, or nullopt if nothing has.
std::optional<std::string> find_other_value(const std::string& name, const std::string& value,
                                            const SettingsOverview& overview,
                                            const ClusterStatus& cluster) {
  if (const auto stored = overview.values.find(name); stored != overview.values.end()) {
    if (stored->second == value) return std::nullopt;
    return "the cluster has " + stored->second;
  }
  for (const NodeStatus& node : cluster.nodes) {
    const auto report = overview.reports.find(node.id);
    if (node.role == "witness" || report == overview.reports.end()) continue;
    const auto own = report->second.own.find(name);
    if (own == report->second.own.end()) return node.id + " does not set it";
    if (own->second.value != value) return node.id + " has " + own->second.value;
  }
  return std::nullopt;
}

SettingRemark setting_difference(const std::string& node, const std::string& name,
                                 const OwnSetting& own, const std::string& other) {
  std::string detail = "Node " + node + " sets " + name + " to " + own.value + " (" + own.source +
                       "), but " + other + ".";
  std::ranges::replace(detail, '\n', ' ');
  return {.name = name, .node = node, .detail = std::move(detail)};
}

void note_split_backup(SettingsStatus& status, const SettingsOverview& overview) {
  const auto first = std::ranges::find_if(
      overview.reports, [](const auto& each) { return !each.second.directory_id.empty(); });
  for (const auto& [node, report] : overview.reports) {
    if (report.directory_id.empty() || report.directory_id == first->second.directory_id) continue;
    std::string detail = describe_split_backup(node, first->first);
    if (report.own.contains("backup-to") || first->second.own.contains("backup-to"))
      detail += " Then remove backup-to from the nodes' own options.";
    status.problems.push_back({.name = "backup-to", .node = node, .detail = detail});
    status.backup_split = std::move(detail);
  }
}

}  // namespace

std::string describe_split_backup(const std::string& node, const std::string& other) {
  return "Node " + node + " has another directory for backups than node " + other +
         ", so the latest writes would be lost with the leader's machine. Mount the same network "
         "file system on all nodes, and run `quorate config set backup-to DIR`, or name a bucket: "
         "s3://BUCKET/PREFIX.";
}

SettingsStatus judge_settings(const SettingsOverview& overview, const ClusterStatus& cluster) {
  SettingsStatus status{.has_backup_target = overview.values.contains("backup-to")};
  if (!overview.has_cluster_scope) return status;
  const bool is_paused =
      !cluster.cluster_id.empty() && are_backups_paused(overview.values, cluster.cluster_id);
  for (const NodeStatus& node : cluster.nodes) {
    const auto found = overview.reports.find(node.id);
    if (found == overview.reports.end()) continue;
    const SettingsReport& report = found->second;
    for (const auto& [name, own] : report.own) {
      if (!is_of_cluster(name)) continue;
      if (const auto other = find_other_value(name, own.value, overview, cluster))
        status.differences.push_back(setting_difference(node.id, name, own, *other));
    }
    if (is_paused && node.role != "witness" && !report.own.contains("backup-to")) {
      status.backups_paused = true;
      status.problems.push_back(
          {.name = "backup-to",
           .node = node.id,
           .detail = "Backups are paused, because this cluster was restored or recovered. Resume "
                     "them with `quorate config set backup-to " +
                     overview.values.at("backup-to") + "`."});
    }
    for (const SettingMistake& problem : report.problems)
      status.problems.push_back({.name = problem.name,
                                 .node = node.id,
                                 .detail = "Node " + node.id + ": " + problem.detail});
  }
  note_split_backup(status, overview);
  return status;
}

}  // namespace quorate
