// Grants SQLite's write lock on one database, and checks what its holder leaves behind.
//
// A write lock requires the cluster, unless it is known to be a checkpoint's or a recovery's.
// Before its release returns, the WAL index must have no frame that the cluster lacks. That check
// is independent of how commits are found (wal_gate.hpp), so a missed one is never acknowledged.
//
// Threads: any, with the state's mutex. Those that take the lock may unlock it while they wait.
#pragma once

#include <cstdint>
#include <mutex>

#include "clients/mount/database_worker.hpp"
#include "clients/mount/lock_caller.hpp"
#include "clients/mount/writer_queue.hpp"

namespace quorate::mount {

class WriteLockGate {
 public:
  using Lock = std::unique_lock<std::mutex>;

  // Both must outlive the gate.
  WriteLockGate(DatabaseState& state, DatabaseWorker& worker) : state_(state), worker_(worker) {}

  // Returns false if the lock is busy.
  Result<bool> take(Lock& lock, const ByteLock& wanted, const LockCaller& caller);
  // Must come before a read lock. A process that retries a write waits here for up to `time`, so
  // that its snapshot is current when it gets the lock.
  void wait_before_retry(Lock& lock, std::uint64_t owner, fuse::Millis time);
  // Must follow each other change of a lock in the -shm file,
  void note_lock(const ByteLock& set, LockCaller& caller);
  // and the closing of that file.
  void note_closed(LockCaller& caller) { check_writer_is_there(caller, false); }

 private:
  bool needs_cluster(std::uint64_t owner, const LockCaller& caller) const;
  // Notes that an application wants to write, and returns since when.
  fuse::Clock::time_point want(fuse::Clock::time_point now);
  bool may_lock(std::uint64_t owner, fuse::Clock::time_point now) const;
  void wait_for_lock(Lock& lock, std::uint64_t owner, fuse::Clock::time_point deadline);
  void check_writer_is_there(LockCaller& caller, bool has_unlocked);
  void check_published(LockCaller& caller, bool has_unlocked);

  DatabaseState& state_;
  DatabaseWorker& worker_;
  WriterQueue queue_;
  fuse::Clock::time_point wanted_since_;
  // The last one that has taken the checkpoint lock.
  std::uint64_t checkpointing_thread_ = 0;
  // The first connection builds it, in a recovery.
  bool has_wal_index_ = false;
};

}  // namespace quorate::mount
