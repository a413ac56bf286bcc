// Keeps backups up to date while the server runs: a snapshot now and then, and all that the log has
// decided since. Only the process that hosts the leader does it; another one goes on where it
// stopped.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <thread>

#include "config/serve_config.hpp"
#include "core/storage/log_segments.hpp"
#include "server/backup/backup_watch.hpp"
#include "server/backup/content_chain.hpp"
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

  // For metrics: the last entry that is kept, and since when everything is that was decided then.
  // 0: this process has kept nothing yet.
  std::atomic<Index> index = 0;
  std::atomic<std::int64_t> complete_since_ms = 0;
  std::atomic<std::uint64_t> failures = 0;

 private:
  void run(const std::stop_token& stop);
  Result<void> keep_up(const std::stop_token& stop);
  void log_failure(const Error& error);
  void attempt(const std::function<Result<void>()>& work);
  Result<void> keep_rest(const ClusterStatus& status);
  Result<void> keep_last_writes();
  Result<void> open_catalog(const std::string& cluster_id);
  Result<void> begin_another(const std::string& cluster_id, const std::stop_token& stop);
  void go_on_from_snapshot();
  void go_on_from(Index end, const Digest& digest);
  Result<void> check_files() const;
  Result<void> look_for_damage();
  Result<void> take_snapshot(const std::stop_token& stop);
  Result<void> put_snapshot(BackupSnapshot& snapshot, const std::stop_token& stop);
  Result<void> keep_log(const NodeConfig& node, const NodeStatus& status, std::int64_t now_ms);
  Result<void> remove_old(std::int64_t now_ms);
  std::string path_of(const std::string& name) const { return catalog_->cluster_id + "/" + name; }

  RunningCluster& cluster_;
  const std::unique_ptr<BackupStore> store_;
  const BackupOptions options_;
  const std::string snapshot_file_;
  // nullopt while another process keeps the backups.
  std::optional<BackupCatalog> catalog_;
  // The last entry that is kept, and where the next ones are in the leader's log.
  Index log_end_ = 0;
  LogOffset log_place_ = 0;
  ContentChain content_;
  BackupWatch watch_;
  // The latest snapshot is damaged, or may lack a part of a file that has replaced the content.
  bool needs_snapshot_ = false;
  // Not before that.
  std::int64_t next_snapshot_ms_ = 0;
  // Since when the cluster has had less than the backup. 0: it has not.
  std::int64_t behind_since_ms_ = 0;
  // Since when the log's end could not be read. 0: it can.
  std::int64_t unfinished_since_ms_ = 0;
  // What the log says about the attempts that have failed since the last success.
  struct Failure {
    std::string message;
    // Another message is not logged before that. The pause doubles each time, because a message may
    // name another file at each attempt.
    std::chrono::steady_clock::time_point quiet_until;
    std::chrono::seconds pause{1};
  };
  std::optional<Failure> failure_;
  // This process has seen files of the backup.
  bool has_begun_ = false;
  // Guards the two flags below.
  std::mutex mutex_;
  std::condition_variable_any wake_;
  bool is_finishing_ = false;
  bool has_finished_ = false;
  // Ends before the rest goes.
  std::jthread thread_;
};

}  // namespace quorate
