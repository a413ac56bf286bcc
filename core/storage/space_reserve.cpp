#include "core/storage/space_reserve.hpp"

#include <sys/statvfs.h>

#include <algorithm>
#include <limits>

#include "base/files/file.hpp"

namespace quorate {
namespace {

// A log grows by this much at a time.
constexpr std::uint64_t kLogStepBytes = 256UL * 1024;
// A disk can run out of inodes long before it is full, so each free inode counts as this many
// bytes.
constexpr std::uint64_t kInodeBytes = SpaceReserve::kBytes / 4;
// So much does not fill up within that time, so there is no need to measure for each entry.
constexpr std::uint64_t kAmpleBytes = 1024UL * 1024 * 1024;
constexpr std::chrono::milliseconds kAmpleTime{10};
// Within this time, even a busy follower has applied an entry and reported its free space.
constexpr std::chrono::seconds kFollowersLag{1};

}  // namespace

// If the free space cannot be measured, it counts as sufficient: the disk itself reports when it is
// full.
std::uint64_t SpaceReserve::free_bytes() const {
  struct statvfs disk{};
  if (::statvfs(directory_.c_str(), &disk) != 0) return std::numeric_limits<std::uint64_t>::max();
  const std::uint64_t bytes = static_cast<std::uint64_t>(disk.f_bavail) * disk.f_frsize;
  // Btrfs creates inodes as needed.
  const bool has_fixed_inodes = disk.f_files != 0;
  return has_fixed_inodes ? std::min(bytes, disk.f_favail * kInodeBytes) : bytes;
}

SpaceReserve::SpaceReserve(std::filesystem::path file)
    : file_(std::move(file)), directory_(directory_of(file_)), ledger_(kFollowersLag) {
  std::error_code absent;
  is_held_ = std::filesystem::file_size(file_, absent) == kBytes;
  is_short();
}

bool SpaceReserve::is_short() {
  const std::lock_guard lock(mutex_);
  const std::uint64_t free = recent_free_bytes();
  was_short_ = free < (is_held_ ? kBytes : kPlentyBytes);
  if (!was_short_) {
    if (!is_held_) take();
    return false;
  }
  is_held_ = false;
  ::unlink(file_.c_str());
  return true;
}

bool SpaceReserve::has_room_for(std::uint64_t entry_bytes, std::uint64_t logged_bytes,
                                std::size_t nodes) {
  // The content takes the same again, first in a log of its own and then in the database.
  const std::uint64_t needed = nodes * (3 * entry_bytes + 2 * logged_bytes + kLogStepBytes);
  return has_free(needed) || (release() && free_bytes() >= needed);
}

std::uint64_t SpaceReserve::recent_free_bytes() {
  const auto now = std::chrono::steady_clock::now();
  if (now < ample_until_.load()) return ample_bytes_;
  const std::uint64_t free = free_bytes();
  if (free >= kAmpleBytes) {
    ample_bytes_ = free;
    ample_until_ = now + kAmpleTime;
  }
  return free;
}

bool SpaceReserve::has_free(std::uint64_t bytes) {
  return (bytes <= kAmpleBytes / 4 ? recent_free_bytes() : free_bytes()) >= bytes;
}

bool SpaceReserve::release() {
  const std::lock_guard lock(mutex_);
  ample_until_ = std::chrono::steady_clock::time_point();
  const bool was_held = std::exchange(is_held_, false);
  return ::unlink(file_.c_str()) == 0 && was_held;
}

void SpaceReserve::take() {
  const File file(file_, O_WRONLY | O_CREAT);
  is_held_ =
      file.is_open() && ::posix_fallocate(file.descriptor(), 0, static_cast<off_t>(kBytes)) == 0;
}

}  // namespace quorate
