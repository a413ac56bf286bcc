#include "server/remote/mount/sqlite_locks.hpp"

namespace quorate::mount {
namespace {

// In the -shm file.
constexpr std::uint64_t kWriteByte = 120;
constexpr std::uint64_t kCheckpointByte = 121;
constexpr std::uint64_t kFirstReadByte = 123;
constexpr std::uint64_t kLastReadByte = 127;
// Each connection has a read lock here. One that finds none resets the WAL's index.
constexpr std::uint64_t kOpenByte = 128;
// In the database file.
constexpr std::uint64_t kFirstSharedByte = 0x4000'0002;
constexpr std::uint64_t kLastSharedByte = kFirstSharedByte + 509;

}  // namespace

bool SqliteLocks::is_write_lock(Part part, const ByteLock& wanted) {
  return part == Part::shm && wanted.type == LockType::write && wanted.covers(kWriteByte);
}

bool SqliteLocks::is_read_lock(Part part, const ByteLock& wanted) {
  return part == Part::shm && wanted.type == LockType::read &&
         wanted.overlaps(kFirstReadByte, kLastReadByte);
}

bool SqliteLocks::is_exclusive_lock(Part part, const ByteLock& wanted) {
  return part == Part::database && wanted.type == LockType::write &&
         wanted.overlaps(kFirstSharedByte, kLastSharedByte);
}

std::optional<ByteLock> SqliteLocks::conflict_with(Part part, const ByteLock& wanted) const {
  if (is_exclusive_lock(part, wanted))
    return ByteLock{.type = LockType::read, .first = kFirstSharedByte, .last = kLastSharedByte};
  if (part == Part::shm && wanted.type == LockType::write && wanted.covers(kOpenByte))
    return ByteLock{.type = LockType::read, .first = kOpenByte, .last = kOpenByte};
  return parts_.at(static_cast<std::size_t>(part)).conflict_with(wanted);
}

bool SqliteLocks::set(Part part, const ByteLock& wanted, pid_t thread) {
  if (conflict_with(part, wanted)) return false;
  if (part == Part::shm && wanted.type == LockType::write && wanted.covers(kCheckpointByte))
    checkpointer_ = thread;
  return of(part).set(wanted);
}

bool SqliteLocks::has_write_lock(std::uint64_t owner) const {
  return shm().is_locked(kWriteByte, kWriteByte, owner);
}

bool SqliteLocks::has_readers() const {
  return shm().is_locked(kFirstReadByte, kLastReadByte);
}

bool SqliteLocks::has_checkpointer() const {
  return shm().is_locked(kCheckpointByte, kCheckpointByte);
}

// A transaction always reads before it writes.
bool SqliteLocks::is_maintaining(std::uint64_t owner, pid_t thread) const {
  return !shm().is_locked(kFirstReadByte, kLastReadByte, owner) ||
         (thread == checkpointer_ && shm().is_locked(kCheckpointByte, kCheckpointByte, owner));
}

}  // namespace quorate::mount
