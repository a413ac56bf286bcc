#include "server/cli/bootstrap_check.hpp"

#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>

#include "base/util/waiting.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kBootstrapLookTime{200};
// From when the node is first ready. A mistake on a later node must not stop a cluster in use.
constexpr std::chrono::seconds kBootstrapCheckTime{10};

bool have_all_named_their_backup(const SettingsOverview& overview, const ClusterStatus& status) {
  return std::ranges::all_of(status.nodes, [&overview](const NodeStatus& node) {
    const auto report = overview.reports.find(node.id);
    return node.role == "witness" ||
           (report != overview.reports.end() && !report->second.directory_id.empty());
  });
}

}  // namespace

bool BootstrapCheck::applies_to(const ServeConfig& config) {
  std::error_code absent;
  return !config.backup.to.empty() && config.cluster.member.initial.size() > 1 &&
         !std::filesystem::exists(config.cluster.nodes.front().database, absent);
}

void BootstrapCheck::start(Cluster& cluster, const SettingsService& settings) {
  thread_ = std::jthread([this, &cluster, &settings](const std::stop_token& stop) {
    while (!cluster.check_ready()) {
      if (!sleep_unless_stopped(stop, kBootstrapLookTime)) return;
    }
    const SteadyTime end = SteadyTime::clock::now() + kBootstrapCheckTime;
    for (bool is_last = false; !is_last && sleep_unless_stopped(stop, kBootstrapLookTime);) {
      const ClusterStatus status = cluster.known_status();
      const SettingsOverview overview = settings.overview(status);
      refusal_ = judge_settings(overview, status).backup_split;
      is_last = !refusal_.empty() || have_all_named_their_backup(overview, status) ||
                SteadyTime::clock::now() > end;
    }
    if (!refusal_.empty()) ::kill(::getpid(), SIGTERM);
  });
}

Result<void> BootstrapCheck::finish() {
  thread_ = {};
  if (refusal_.empty()) return {};
  return fail(ErrorCode::malformed_request, "This --backup-to is refused. " + refusal_);
}

}  // namespace quorate
