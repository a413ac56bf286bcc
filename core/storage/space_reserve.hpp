// Reserves space on a node's disk that nothing else can take, in a file beside its log. When the
// disk fills up, the node releases the reserve, so that it keeps running and clients can delete
// rows. Thread-safe.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <mutex>
#include <string>

#include "core/storage/space_ledger.hpp"

namespace quorate {

class SpaceReserve {
 public:
  static constexpr std::uint64_t kBytes = 4UL * 1024 * 1024;
  // With so much free space, not counting the reserve, the disk is neither short nor low.
  static constexpr std::uint64_t kPlentyBytes = 3 * kBytes;
  // Copies of the content, such as snapshots and backups, leave at least this much free.
  static constexpr std::uint64_t kCopiesLeaveBytes = 8 * kBytes;

  explicit SpaceReserve(std::filesystem::path file);

  // Returns true if so little space is left on the disk that the content must not grow. Below
  // kBytes of free space, the reserve is released. It is taken again, and the shortage is over,
  // once kPlentyBytes are free.
  bool is_short();
  // What that has last returned, to whichever caller.
  bool was_short() const { return was_short_; }

  // Returns true if the disk is short of space, or soon may be. If several nodes share it, all of
  // them see this, also while one that is short has just released its reserve.
  bool is_low() const { return free_bytes() < kPlentyBytes; }

  // Returns the free space, not counting the reserve. It is also low if there are few free inodes.
  std::uint64_t free_bytes() const;

  // Like free_bytes(), but may be some milliseconds old if the disk has ample room.
  std::uint64_t recent_free_bytes();

  // Like free_bytes() >= bytes, but rarely measures a disk that has ample room.
  bool has_free(std::uint64_t bytes);

  // Returns true if this many nodes, all on this disk, can log an entry of this size and apply it,
  // after earlier ones of `logged_bytes` that they have logged already. Releases the reserve if
  // there is not enough room otherwise.
  bool has_room_for(std::uint64_t entry_bytes, std::uint64_t logged_bytes = 0,
                    std::size_t nodes = 1);

  // Call this when the disk has refused a write. Returns true if there is more room now.
  bool release();

  SpaceLedger& ledger() { return ledger_; }

 private:
  void take();

  const std::filesystem::path file_;
  // Any path on the disk.
  const std::string directory_;
  // Guards is_held_.
  std::mutex mutex_;
  // The file exists, with all of its space allocated.
  bool is_held_ = false;
  std::atomic<std::chrono::steady_clock::time_point> ample_until_{};
  std::atomic<std::uint64_t> ample_bytes_ = 0;
  std::atomic<bool> was_short_ = false;
  SpaceLedger ledger_;
};

}  // namespace quorate
