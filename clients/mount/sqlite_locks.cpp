#include "clients/mount/sqlite_locks.hpp"

namespace quorate::mount {
namespace {

// In the -shm file.
constexpr std::uint64_t kWriteByte = 120;
constexpr std::uint64_t kCheckpointByte = 121;
constexpr std::uint64_t kRecoveryByte = 122;
constexpr std::uint64_t kFirstReadByte = 123;
constexpr std::uint64_t kLastReadByte = 127;
// Each connection has a read lock here. One that finds none resets the WAL's index.
constexpr std::uint64_t kOpenByte = 128;
// In the database file.
constexpr std::uint64_t kPendingByte = 0x4000'0000;
constexpr std::uint64_t kFirstSharedByte = kPendingByte + 2;
constexpr std::uint64_t kLastSharedByte = kFirstSharedByte + 509;

}  // namespace

bool SqliteLocks::is_write_lock(Part part, const ByteLock& wanted) {
  return part == Part::shm && wanted.type == LockType::write && wanted.covers(kWriteByte);
}

bool SqliteLocks::is_write_unlock(Part part, const ByteLock& wanted) {
  return part == Part::shm && wanted.type == LockType::none && wanted.covers(kWriteByte);
}

bool SqliteLocks::is_checkpoint_lock(Part part, const ByteLock& wanted) {
  return part == Part::shm && wanted.type == LockType::write && wanted.covers(kCheckpointByte);
}

bool SqliteLocks::is_recovery_lock(Part part, const ByteLock& wanted) {
  return part == Part::shm && wanted.type == LockType::write && wanted.covers(kRecoveryByte);
}

bool SqliteLocks::is_read_lock(Part part, const ByteLock& wanted) {
  return part == Part::shm && wanted.type == LockType::read &&
         wanted.overlaps(kFirstReadByte, kLastReadByte);
}

bool SqliteLocks::is_exclusive_lock(Part part, const ByteLock& wanted) {
  return part == Part::database && wanted.type == LockType::write &&
         wanted.overlaps(kFirstSharedByte, kLastSharedByte);
}

bool SqliteLocks::is_last_unlock(Part part, const ByteLock& wanted) {
  return part == Part::database && wanted.type == LockType::none && wanted.covers(kFirstSharedByte);
}

std::optional<ByteLock> SqliteLocks::conflict_with(Part part, const ByteLock& wanted) const {
  if (is_exclusive_lock(part, wanted))
    return ByteLock{.type = LockType::read, .first = kFirstSharedByte, .last = kLastSharedByte};
  if (part == Part::shm && wanted.type == LockType::write && wanted.covers(kOpenByte))
    return ByteLock{.type = LockType::read, .first = kOpenByte, .last = kOpenByte};
  return parts_.at(static_cast<std::size_t>(part)).conflict_with(wanted);
}

bool SqliteLocks::set(Part part, const ByteLock& wanted) {
  if (part == Part::shm && races_with_restart(wanted)) return false;
  if (conflict_with(part, wanted)) return false;
  // It would keep new connections out, so it is granted but not recorded. SQLite then asks for the
  // exclusive lock only if its process has no other connection.
  const bool is_pending =
      part == Part::database && wanted.type == LockType::write && wanted.covers(kPendingByte);
  return is_pending || of(part).set(wanted);
}

// If a writer restarts the WAL during a checkpoint, older versions of SQLite take its new frames
// for checkpointed, and read the pages before them. So the two exclude each other. A writer that is
// refused appends instead. Unlike a checkpoint that restarts the WAL, it has the first read lock.
bool SqliteLocks::races_with_restart(const ByteLock& wanted) const {
  if (wanted.type != LockType::write) return false;
  if (wanted.covers(kCheckpointByte))
    return shm().has_write_lock_on(kFirstReadByte + 1, kLastReadByte);
  return wanted.covers(kFirstReadByte + 1) && wanted.covers(kLastReadByte) && is_checkpointing() &&
         (!is_checkpointing(wanted.owner) ||
          shm().is_locked(kFirstReadByte, kFirstReadByte, wanted.owner));
}

bool SqliteLocks::is_process(std::uint64_t owner) const {
  return parts_.front().is_locked(kFirstSharedByte, kLastSharedByte, owner);
}

bool SqliteLocks::has_write_lock(std::uint64_t owner) const {
  return shm().is_locked(kWriteByte, kWriteByte, owner);
}

bool SqliteLocks::is_reading(std::optional<std::uint64_t> owner) const {
  return shm().is_locked(kFirstReadByte, kLastReadByte, owner);
}

bool SqliteLocks::is_checkpointing(std::optional<std::uint64_t> owner) const {
  return shm().is_locked(kCheckpointByte, kCheckpointByte, owner);
}

bool SqliteLocks::has_wal_connection() const {
  return shm().is_locked(kOpenByte, kOpenByte);
}

}  // namespace quorate::mount
