// Keeps backups up to date while the server runs: a snapshot now and then, and all that the log has
// decided since. Only the process that hosts the leader does it; another one goes on where it
// stopped.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <thread>

#include "config/serve_config.hpp"
#include "server/backup/format/log_cutter.hpp"
#include "server/backup/restoring/restore_check.hpp"
#include "server/backup/writing/backup_health.hpp"
#include "server/backup/writing/backup_watch.hpp"
#include "server/backup/writing/backup_writer.hpp"
#include "server/backup/writing/own_timeline.hpp"
#include "server/backup/writing/snapshot_keeper.hpp"
#include "server/backup/writing/unfinished_writes.hpp"
#include "server/cluster/running_cluster.hpp"

namespace quorate {

class BackupKeeper {
 public:
  BackupKeeper(RunningCluster& cluster, std::unique_ptr<BackupStore> store, BackupOptions options);
  ~BackupKeeper();
  BackupKeeper(const BackupKeeper&) = delete;
  BackupKeeper& operator=(const BackupKeeper&) = delete;

  // Adds what was written last, before the server stops. Blocks for a few seconds at most.
  void finish();

  // Any thread. The rest of its state is in backup_report().
  const BackupHealth& health() const { return health_; }
  const BackupOptions& options() const { return options_; }

 private:
  void run(const std::stop_token& stop);
  bool pause(const std::stop_token& stop);
  Result<void> keep_up();
  Result<void> keep_as_leader(const LogCutter::Target& node);
  Result<void> begin_log(const LogCutter::Target& node, Index after);
  void note_kept();
  void check_restore();
  void attempt(const std::function<Result<void>()>& work);
  Result<void> keep_rest(const ClusterStatus& status);
  Result<void> keep_last_writes();
  Result<void> open_catalog(const OwnTimeline::Node& node);
  void forget_snapshots();
  void go_on_from(Index end, const Digest& digest);
  Result<void> check_files();
  Result<void> look_for_damage();
  Result<void> look_for_lost_snapshots();
  void lose_log();
  Result<void> keep_log(const LogCutter::Target& node);
  Result<void> keep_log_meanwhile();

  RunningCluster& cluster_;
  const std::unique_ptr<BackupStore> store_;
  const BackupOptions options_;
  OwnTimeline timeline_;
  // nullopt while another process keeps the backups.
  std::optional<BackupCatalog> catalog_;
  bool leads_ = false;
  // The log in the backup has all that was committed before this time.
  std::int64_t kept_ms_ = 0;
  LogCutter log_;
  UnfinishedWrites unfinished_;
  BackupHealth health_;
  RestoreCheck check_;
  BackupWatch watch_;
  BackupWriter writer_;
  // Never nullopt while the thread runs.
  std::optional<SnapshotKeeper> snapshots_;
  // Why the log could not be kept during a snapshot of this round.
  Result<void> kept_meanwhile_;
  // Since when the log's end could not be read. 0: it can.
  std::int64_t unfinished_since_ms_ = 0;
  // Guards the two flags below.
  std::mutex mutex_;
  std::condition_variable_any wake_;
  bool is_finishing_ = false;
  bool has_finished_ = false;
  // Ends before the rest goes.
  std::jthread thread_;
};

}  // namespace quorate
