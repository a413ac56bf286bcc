// The locks that SQLite takes on a database file and its -shm file, and what they mean:
// https://sqlite.org/walformat.html#locks
//
// It acts as if one more connection were always open. So no connection deletes the WAL, resets its
// index, or leaves WAL mode.
//
// Threads: one at a time.
#pragma once

#include <array>
#include <cstdint>
#include <optional>

#include "clients/mount/byte_locks.hpp"

namespace quorate::mount {

// The three files of a database.
enum class Part : std::uint8_t { database, wal, shm };

class SqliteLocks {
 public:
  static bool is_write_lock(Part part, const ByteLock& wanted);
  static bool is_write_unlock(Part part, const ByteLock& wanted);
  static bool is_checkpoint_lock(Part part, const ByteLock& wanted);
  static bool is_recovery_lock(Part part, const ByteLock& wanted);
  // Whether it begins a read transaction.
  static bool is_read_lock(Part part, const ByteLock& wanted);
  // Whether it asks to have the database alone, which is never granted. A connection tries that
  // once when it closes.
  static bool is_exclusive_lock(Part part, const ByteLock& wanted);
  // Whether it gives up the shared lock, which a connection keeps until it closes.
  static bool is_last_unlock(Part part, const ByteLock& wanted);

  std::optional<ByteLock> conflict_with(Part part, const ByteLock& wanted) const;
  // Returns false if there is a conflict.
  bool set(Part part, const ByteLock& wanted);
  ByteLocks& of(Part part) { return parts_.at(static_cast<std::size_t>(part)); }

  bool has_write_lock(std::uint64_t owner) const;
  // These two are about one owner, or without one about anybody.
  bool is_reading(std::optional<std::uint64_t> owner = {}) const;
  bool is_checkpointing(std::optional<std::uint64_t> owner = {}) const;
  bool has_wal_connection() const;
  // Returns false for an open file with OFD locks, which owns locks on only one of the files.
  bool is_process(std::uint64_t owner) const;

 private:
  bool races_with_restart(const ByteLock& wanted) const;
  const ByteLocks& shm() const { return parts_.at(static_cast<std::size_t>(Part::shm)); }

  std::array<ByteLocks, 3> parts_;
};

}  // namespace quorate::mount
