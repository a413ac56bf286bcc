// Restores the latest backup on a schedule, to find out whether that works. It runs `quorate backup
// verify` as a child process, which uses the same key file and credentials as an operator would,
// and cannot take the server down with it.
//
// Threads: one, which must live as long as the child. No member waits for the child.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <thread>

#include "config/serve_config.hpp"
#include "server/backup/format/backup_reader.hpp"

namespace quorate {

class RestoreCheck {
 public:
  // `database` is that of the process's first node. Removes what a former process has left.
  RestoreCheck(BackupOptions options, const std::string& database);
  ~RestoreCheck() { stop(); }
  RestoreCheck(const RestoreCheck&) = delete;
  RestoreCheck& operator=(const RestoreCheck&) = delete;

  // Starts a check if one is due. `passed_ms` is when the last one passed, on any node.
  void start_if_due(const std::string& cluster_id, std::int64_t passed_ms);
  // Returns the index that a check has restored, or why it has failed, once it has ended.
  std::optional<Result<Index>> take_result();
  const RestoreLosses& losses() const { return losses_; }
  // Ends a check that is under way, without a result.
  void stop();

 private:
  Result<void> spawn(const std::string& cluster_id);
  Result<Index> result_of(int status);

  const BackupOptions options_;
  const std::filesystem::path directory_;
  // 0 while no check is under way.
  pid_t child_ = 0;
  std::int64_t began_ms_ = 0;
  std::int64_t not_before_ms_;
  std::optional<Result<Index>> result_;
  RestoreLosses losses_;
};

// For the child: gives way to the server, and ends with it. For as long as the returned thread
// runs, the process also ends before it fills the disk of `directory`.
std::jthread run_as_restore_check(const std::filesystem::path& directory);
// For the child: tells the server what needs new snapshots.
void print_restore_losses(const RestoreLosses& losses);

}  // namespace quorate
