#include "server/health/backup_verdict.hpp"

#include <algorithm>
#include <set>

#include "core/history/history_query.hpp"
#include "server/backup/writing/backup_roster.hpp"
#include "server/http/await_result.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kRosterReadTime{1};

void append_verdict(std::string& text, const std::string& sentence) {
  text += (text.empty() ? "" : " ") + sentence;
}

// Returns the number of nodes that have such a problem.
std::size_t note_backup_problems(ClusterStatus& status, const SettingsStatus& settings) {
  std::set<std::string> nodes;
  for (const SettingRemark& problem : settings.problems) {
    if (!problem.name.starts_with("backup-")) continue;
    if (!status.backup) status.backup.emplace();
    if (!status.backup->failure.contains(problem.detail))
      append_verdict(status.backup->failure, problem.detail);
    nodes.insert(problem.node);
  }
  return nodes.size();
}

void note_lacking_nodes(ClusterStatus& status, const std::vector<std::string>& lacking) {
  if (lacking.empty()) return;
  std::string names;
  for (NodeStatus& node : status.nodes) {
    if (std::ranges::count(lacking, node.id) == 0) continue;
    append_verdict(node.detail, "It lacks backup-to.");
    names += (names.empty() ? "" : ", ") + node.id;
  }
  if (!status.backup) status.backup.emplace();
  const bool has_ended = std::ranges::count(lacking, status.leader) != 0;
  append_verdict(
      status.backup->failure,
      "The setting backup-to is missing on " + names +
          (has_ended ? ", so backups have ended." : ", so backups end if leadership moves there.") +
          " Set it for all nodes with `quorate config set backup-to`.");
}

}  // namespace

boost::asio::awaitable<std::optional<std::size_t>> judge_backup_settings(
    JudgedProcess process, const SettingsStatus& settings, Health& health) {
  const std::size_t hindered = note_backup_problems(health.cluster, settings);
  // The nodes of one process share its settings.
  if (process.running.config().member.id.empty() || settings.has_backup_target) co_return hindered;
  if (!health.can_read.is_ok()) co_return std::nullopt;
  const Deadline deadline = std::chrono::steady_clock::now() + kRosterReadTime;
  Result<QueryResponse> read =
      co_await await_call(process.main, &Database::query,
                          to_query(HistoryQuery{.wants_notes = true}), {.deadline = deadline});
  if (!read) co_return std::nullopt;
  const Result<HistoryPage> page = history_page_in(std::move(read->result));
  if (!page) co_return std::nullopt;
  const std::vector<std::string> lacking =
      BackupRoster(health.cluster, page->notes).lacking_nodes();
  note_lacking_nodes(health.cluster, lacking);
  co_return hindered + lacking.size();
}

}  // namespace quorate
