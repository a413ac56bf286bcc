#include "server/backup/writing/roster_keeper.hpp"

#include <future>

#include "core/history/history_query.hpp"
#include "core/util/waiting.hpp"
#include "server/backup/writing/backup_roster.hpp"

namespace quorate {
namespace {

// The first is for a node that has just started.
constexpr std::chrono::milliseconds kFirstRosterPause{50};
constexpr std::chrono::milliseconds kRosterPause{1'000};
constexpr std::chrono::seconds kRosterCallTime{5};

// Waits for the result of a call, which `start` makes with a deadline and a callback.
template <typename T, typename Start>
Result<T> call_until_stopped(const std::stop_token& stop, const Start& start) {
  std::promise<Result<T>> promise;
  std::future<Result<T>> future = promise.get_future();
  start(std::chrono::steady_clock::now() + kRosterCallTime,
        [promise = std::move(promise)](Result<T> result) mutable {
          promise.set_value(std::move(result));
        });
  while (!stop.stop_requested()) {
    if (future.wait_for(kFirstRosterPause) == std::future_status::ready) return future.get();
  }
  return fail(ErrorCode::shutting_down, "The server is stopping.");
}

// Makes one change. Returns true if the roster needed none.
bool update_roster(RunningCluster& running, bool has_setting, const std::stop_token& stop) {
  Result<QueryResponse> response =
      call_until_stopped<QueryResponse>(stop, [&](Deadline deadline, auto done) {
        running.database().query(to_query(HistoryQuery{.wants_notes = true}),
                                 {.consistency = ReadConsistency::local, .deadline = deadline},
                                 std::move(done));
      });
  if (!response) return false;
  const Result<HistoryPage> page = history_page_in(std::move(response->result));
  if (!page) return false;
  const BackupRoster roster(running.cluster().known_status(), page->notes);
  std::optional<Transaction> change = roster.next_change(running.config().member.id, has_setting);
  if (!change) return true;
  // The next look shows the outcome.
  [[maybe_unused]] const Result<WriteReceipt> receipt =
      call_until_stopped<WriteReceipt>(stop, [&](Deadline deadline, auto done) {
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
    while (sleep_unless_stopped(stop, pause)) {
      const std::uint64_t index = running.database().applied_index();
      if (index == settled_index || !running.cluster().check_ready()) continue;
      if (update_roster(running, has_setting, stop)) settled_index = index;
      pause = kRosterPause;
    }
  });
}

}  // namespace quorate
