// Runs a process's logs and diffs, each on a thread and in a private directory of its own.
// Thread-safe.
#pragma once

#include <array>
#include <atomic>
#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>

#include "config/serve_config.hpp"
#include "protocol/databases/database_id.hpp"
#include "server/backup/restoring/upload_place.hpp"
#include "server/diff/diff_channel.hpp"

namespace quorate {

class DiffWorkers {
 public:
  using Work = std::function<Result<void>(const BackupOptions&,
                                          const std::filesystem::path& directory, DiffChannel&)>;

  // Removes what a former process has left. `backup` returns the options that apply now.
  DiffWorkers(const UploadPlace& place, std::function<BackupOptions()> backup);
  ~DiffWorkers() { stop(); }

  // The channel gets the outcome after the directory is removed. Errors: precondition_failed,
  // without a backup; overloaded; shutting_down.
  Result<std::shared_ptr<DiffChannel>> start(DatabaseId database, Work work);
  // Cancels all work, and waits for its end.
  void stop();

 private:
  static constexpr std::size_t kMaxWorkers = 4;
  static constexpr std::ptrdiff_t kMaxWorkersOfDatabase = 2;

  struct Worker {
    std::filesystem::path directory;
    std::atomic<bool> is_busy = false;
    DatabaseId database = 0;
    std::shared_ptr<DiffChannel> channel;
    std::jthread thread;
  };

  const std::function<BackupOptions()> backup_;
  // Guards the rest.
  std::mutex mutex_;
  std::array<Worker, kMaxWorkers> workers_;
  bool is_stopped_ = false;
};

}  // namespace quorate
