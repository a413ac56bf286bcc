#include "core/storage/background_close.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <thread>
#include <utility>

#include "core/runtime/contention.hpp"
#include "core/runtime/thread_executor.hpp"

namespace quorate {

bool free_last_part(const DiskFile& file) {
  constexpr off_t kPartBytes = 512L * 1024;
  const int descriptor = file.descriptor();
  struct stat status = {};
  if (descriptor < 0 || ::fstat(descriptor, &status) != 0) return false;
  if (status.st_nlink != 0 || status.st_size <= kPartBytes) return false;
  // The system grants this lease only if nobody else has the file open, such as a backup program.
  // An open that is under way would break it with SIGIO, which ends a process. SIGURG is ignored.
  if (::fcntl(descriptor, F_SETSIG, SIGURG) != 0 || ::fcntl(descriptor, F_SETLEASE, F_WRLCK) != 0)
    return false;
  ::fcntl(descriptor, F_SETLEASE, F_UNLCK);
  return ::ftruncate(descriptor, status.st_size - kPartBytes) == 0;
}

void close_in_background(std::unique_ptr<DiskFile> file) {
  constexpr int kMaxWaitingFiles = 16;
  static constexpr std::chrono::milliseconds kPause{12};
  static std::atomic<int> waiting = 0;
  // It is never destroyed, so the process's exit does not wait for the disk.
  static auto* const closer = new ThreadExecutor("closer", 1);
  if (waiting >= kMaxWaitingFiles) return;
  ++waiting;
  closer->post([file = std::move(file)]() mutable {
    // Where freed blocks are discarded at once, the commits of all databases wait for that.
    while (process_contention.exists() && waiting < kMaxWaitingFiles / 2 && free_last_part(*file))
      std::this_thread::sleep_for(kPause);
    file.reset();
    --waiting;
  });
}

}  // namespace quorate
