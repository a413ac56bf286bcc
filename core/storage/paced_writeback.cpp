#include "core/storage/paced_writeback.hpp"

#include <fcntl.h>

#include <cerrno>

#include "core/runtime/contention.hpp"

namespace quorate {
namespace {

// The system's page size.
constexpr std::uint64_t kPageBytes = 4'096;
// The commits of other databases wait for all that is on its way to the disk.
constexpr std::uint64_t kContendedStepBytes = 256UL * 1024;

}  // namespace

bool PacedWriteback::wrote(int descriptor, std::uint64_t end) {
  // Leaves out the last page if it is not full, because a write to a page that is on its way to the
  // disk has to wait.
  end -= end % kPageBytes;
  if (end < started_) finished_ = started_ = 0;
  if (end - started_ < step_bytes_) return true;
  const auto range = [&](std::uint64_t from, std::uint64_t to, unsigned flags) {
    const int code = ::sync_file_range(descriptor, static_cast<off_t>(from),
                                       static_cast<off_t>(to - from), flags);
    // Any other error only means that this is not supported here.
    return code == 0 || (errno != EIO && errno != ENOSPC);
  };
  while (end - started_ > 3 * kContendedStepBytes && process_contention.exists()) {
    const std::uint64_t next = started_ + kContendedStepBytes;
    if (!range(finished_, next, SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER)) return false;
    finished_ = started_ = next;
  }
  bool well = range(started_, end, SYNC_FILE_RANGE_WRITE);
  if (started_ > finished_) well = range(finished_, started_, SYNC_FILE_RANGE_WAIT_BEFORE) && well;
  finished_ = started_;
  started_ = end;
  return well;
}

}  // namespace quorate
