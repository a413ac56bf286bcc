#include "server/diff/diff_workers.hpp"

#include <sys/stat.h>

#include <algorithm>

#include "base/files/file.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate {
namespace {

void remove_diff_directory(const std::filesystem::path& directory) {
  std::error_code ignored;
  std::filesystem::remove_all(directory, ignored);
}

}  // namespace

DiffWorkers::DiffWorkers(const UploadPlace& place, std::function<BackupOptions()> backup)
    : backup_(std::move(backup)) {
  if (place.log.empty()) return;
  for (std::size_t number = 0; Worker & worker : workers_) {
    worker.directory = place.log + ".diff-" + std::to_string(++number);
    remove_diff_directory(worker.directory);
  }
}

Result<std::shared_ptr<DiffChannel>> DiffWorkers::start(DatabaseId database, Work work) {
  const std::scoped_lock lock(mutex_);
  if (is_stopped_) return fail(ErrorCode::shutting_down, "The server is stopping.");
  if (workers_.front().directory.empty())
    return fail(ErrorCode::not_supported, "This engine has no continuous backup to read.");
  BackupOptions options = backup_();
  if (options.to.empty()) {
    return fail(ErrorCode::precondition_failed,
                "Earlier states come from the continuous backup, which is not set up, or is "
                "paused. `quorate config set backup-to DIR` starts it.");
  }
  const auto is_own = [database](const Worker& each) {
    return each.is_busy && each.database == database;
  };
  auto* const worker =
      std::ranges::find_if(workers_, [](const Worker& each) { return !each.is_busy; });
  if (worker == workers_.end() || std::ranges::count_if(workers_, is_own) >= kMaxWorkersOfDatabase)
    return fail(ErrorCode::overloaded, "Too many logs and diffs are in progress. Retry shortly.");
  worker->database = database;
  worker->channel = std::make_shared<DiffChannel>();
  worker->is_busy = true;
  worker->thread = std::jthread(
      [worker, channel = worker->channel, backup = std::move(options), run = std::move(work)] {
        Result<void> outcome = guarded([&]() -> Result<void> {
          if (::mkdir(worker->directory.c_str(), S_IRWXU) != 0)
            return file_error("create", worker->directory);
          return run(backup, worker->directory, *channel);
        });
        remove_diff_directory(worker->directory);
        worker->is_busy = false;
        channel->finish(std::move(outcome));
      });
  return worker->channel;
}

void DiffWorkers::stop() {
  const std::scoped_lock lock(mutex_);
  is_stopped_ = true;
  for (const Worker& worker : workers_) {
    if (worker.channel) worker.channel->cancel();
  }
  for (Worker& worker : workers_) worker.thread = {};
}

}  // namespace quorate
