// The POSIX record locks of one file, as fcntl(2) describes them.
//
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

namespace quorate::mount {

enum class LockType : std::uint8_t { none, read, write };

struct ByteLock {
  // A process, or an open file for an OFD lock.
  std::uint64_t owner = 0;
  // The open file through which it was taken.
  std::uint64_t handle = 0;
  LockType type = LockType::none;
  // Both are included.
  std::uint64_t first = 0;
  std::uint64_t last = 0;

  bool overlaps(std::uint64_t from, std::uint64_t to) const { return first <= to && from <= last; }
  bool covers(std::uint64_t byte) const { return overlaps(byte, byte); }
};

class ByteLocks {
 public:
  // Returns a lock of another owner that is in the way.
  std::optional<ByteLock> conflict_with(const ByteLock& wanted) const;
  // Takes, changes or frees a lock. Returns false, and changes nothing, if there is a conflict.
  bool set(const ByteLock& wanted);
  // Drops only what the owner has taken through this open file. POSIX would drop all that it has,
  // so a program that merely reads its own files would let others write beside it.
  void drop_owner(std::uint64_t owner, std::uint64_t handle);
  void drop_handle(std::uint64_t handle);

  // Whether any of these bytes is locked: by this owner, or without one by anybody.
  bool is_locked(std::uint64_t first, std::uint64_t last,
                 std::optional<std::uint64_t> owner = {}) const;
  // Whether one write lock has all of these bytes.
  bool has_write_lock_on(std::uint64_t first, std::uint64_t last) const;

 private:
  std::vector<ByteLock> locks_;
};

}  // namespace quorate::mount
