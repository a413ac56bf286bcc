#include "server/backup/writing/roster_keeper.hpp"

#include "base/util/waiting.hpp"
#include "core/coordinator/blocking_call.hpp"
#include "core/history/history_query.hpp"
#include "server/backup/writing/backup_roster.hpp"

namespace quorate {
namespace {

// The first is for a node that has just started.
constexpr std::chrono::milliseconds kFirstRosterPause{50};
constexpr std::chrono::milliseconds kRosterPause{1'000};
constexpr std::chrono::seconds kRosterCallTime{5};

// Makes one change. Returns true if the roster needed none.
bool update_roster(RunningCluster& running, bool has_setting, bool cluster_has_setting,
                   const std::stop_token& stop) {
  Result<QueryResponse> response =
      call_until_stopped<QueryResponse>(stop, kRosterCallTime, [&](Deadline deadline, auto done) {
        running.database().query(to_query(HistoryQuery{.wants_notes = true}),
                                 {.consistency = ReadConsistency::local, .deadline = deadline},
                                 std::move(done));
      });
  if (!response) return false;
  const Result<HistoryPage> page = history_page_in(std::move(response->result));
  if (!page) return false;
  const BackupRoster roster(running.cluster().known_status(), page->notes);
  std::optional<Transaction> change =
      roster.next_change(running.config().member.id, has_setting, cluster_has_setting);
  if (!change) return true;
  // The next look shows the outcome.
  [[maybe_unused]] const Result<WriteReceipt> receipt =
      call_until_stopped<WriteReceipt>(stop, kRosterCallTime, [&](Deadline deadline, auto done) {
        running.database().write(std::move(*change), {.deadline = deadline}, std::move(done));
      });
  return false;
}

}  // namespace

std::jthread keep_backup_roster(RunningCluster& running, bool has_setting) {
  const ClusterConfig& config = running.config();
  if (config.member.id.empty() || config.nodes.empty() || config.nodes.front().witness) return {};
  return std::jthread([&running, has_setting](const std::stop_token& stop) {
    std::chrono::milliseconds pause = kFirstRosterPause;
    std::uint64_t settled_index = 0;
    bool cluster_has_setting = false;
    while (sleep_unless_stopped(stop, pause)) {
      const std::uint64_t index = running.database().applied_index();
      const auto settings = running.cluster().known_settings();
      const bool is_set = settings && settings->values.contains("backup-to");
      if (std::exchange(cluster_has_setting, is_set) != is_set) settled_index = 0;
      if (index == settled_index || !running.cluster().check_ready()) continue;
      if (update_roster(running, has_setting, cluster_has_setting, stop)) settled_index = index;
      pause = kRosterPause;
    }
  });
}

}  // namespace quorate
