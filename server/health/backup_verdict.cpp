#include "server/health/backup_verdict.hpp"

#include <algorithm>

#include "core/history/history_query.hpp"
#include "server/backup/writing/backup_roster.hpp"
#include "server/http/await_result.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kRosterReadTime{1};

void note_lacking_nodes(ClusterStatus& status, const std::vector<std::string>& lacking) {
  if (lacking.empty()) return;
  const auto append = [](std::string& text, const std::string& sentence) {
    text += (text.empty() ? "" : " ") + sentence;
  };
  std::string names;
  for (NodeStatus& node : status.nodes) {
    if (std::ranges::count(lacking, node.id) == 0) continue;
    append(node.detail, "It lacks backup-to.");
    names += (names.empty() ? "" : ", ") + node.id;
  }
  if (!status.backup) status.backup.emplace();
  const bool has_ended = std::ranges::count(lacking, status.leader) != 0;
  append(status.backup->failure, "The setting backup-to is missing on " + names +
                                     (has_ended ? ", so backups have ended."
                                                : ", so backups end if leadership moves there.") +
                                     " Add it there, and restart one node at a time.");
}

}  // namespace

boost::asio::awaitable<std::optional<std::size_t>> judge_backup_settings(JudgedProcess process,
                                                                         Health& health) {
  // The nodes of one process share its settings.
  if (process.running.config().member.id.empty()) co_return 0;
  if (!health.can_read.is_ok()) co_return std::nullopt;
  const Deadline deadline = std::chrono::steady_clock::now() + kRosterReadTime;
  auto start = [&process, deadline](Database::Callback<QueryResponse> done) {
    process.main.query(to_query(HistoryQuery{.wants_notes = true}), {.deadline = deadline},
                       std::move(done));
  };
  Result<QueryResponse> read = co_await await_result<QueryResponse>(deadline, std::move(start));
  if (!read) co_return std::nullopt;
  const Result<HistoryPage> page = history_page_in(std::move(read->result));
  if (!page) co_return std::nullopt;
  const std::vector<std::string> lacking =
      BackupRoster(health.cluster, page->notes).lacking_nodes();
  note_lacking_nodes(health.cluster, lacking);
  co_return lacking.size();
}

}  // namespace quorate
