// Tells a connection that wants to leave WAL mode, or to lock exclusively, from one that closes.
// Both ask to have the database alone. One that closes asks once, and then only unlocks.
//
// Threads: one at a time. Each member returns true if such a setting has been refused.
#pragma once

#include <cstdint>
#include <unordered_map>

#include "clients/mount/sqlite_locks.hpp"

namespace quorate::mount {

class RefusedSettings {
 public:
  bool note_lock(Part part, const ByteLock& wanted, const SqliteLocks& locks) {
    if (SqliteLocks::is_exclusive_lock(part, wanted)) {
      const bool is_first = attempts_.try_emplace(wanted.handle, Attempt{wanted.owner}).second;
      return !is_first || !locks.has_wal_connection();
    }
    bool goes_on = false;
    for (auto& [handle, attempt] : attempts_) {
      if (attempt.owner != wanted.owner || attempt.has_unlocked) continue;
      attempt.has_unlocked = SqliteLocks::is_last_unlock(part, wanted);
      goes_on |= SqliteLocks::is_read_lock(part, wanted);
    }
    return goes_on;
  }

  bool note_closed(std::uint64_t handle) {
    const auto attempt = attempts_.extract(handle);
    return attempt && !attempt.mapped().has_unlocked;
  }

 private:
  struct Attempt {
    std::uint64_t owner = 0;
    bool has_unlocked = false;
  };

  // By open file.
  std::unordered_map<std::uint64_t, Attempt> attempts_;
};

}  // namespace quorate::mount
