// Serves the three files of one database to applications. Reads are local. SQLite gets its write
// lock only while this host may write and has all commits.
//
// Threads: any. Calls may block for the cluster. Once the database has ended, all fail with the
// reason for that.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "clients/mount/database_worker.hpp"
#include "clients/mount/fetched_file.hpp"
#include "clients/mount/refused_settings.hpp"
#include "clients/mount/write_lock_gate.hpp"

namespace quorate::mount {

class MountedDatabase {
 public:
  // Errors: those of the cache.
  static Result<std::shared_ptr<MountedDatabase>> create(const MountContext& context,
                                                         const PageClient& client,
                                                         FetchedFile file);
  MountedDatabase(std::shared_ptr<DatabaseState> state, CacheFile shm);

  // Must come before an application opens the database file. One that only reads may be copying the
  // file, so the WAL is moved into it first, as far as other connections allow.
  Result<void> prepare_opening(bool only_reads);
  // Must come before an application is told the status of the database file. A program that copies
  // the file relies on that size and time, so opening it must change neither.
  void prepare_status();
  // Has the size and the times. Those of the database file are its last commit's.
  struct stat status(Part part) const;

  Result<std::string> read(Part part, std::uint64_t at, std::size_t size);
  // `process` is the owner of its locks. It is known only for the WAL.
  Result<void> write(Part part, std::uint64_t process, std::uint64_t at, std::string_view bytes);
  Result<void> resize(Part part, std::uint64_t size);

  std::optional<ByteLock> find_conflict(Part part, const ByteLock& wanted) const;
  // Returns false if the lock is busy.
  Result<bool> set_lock(Part part, const ByteLock& wanted, LockCaller& caller);
  // A process has closed a descriptor of the file, or has ended.
  void drop_locks_of_owner(Part part, std::uint64_t owner, std::uint64_t handle,
                           LockCaller& caller);
  // The last descriptor of an open file is closed.
  void drop_locks_of_handle(Part part, std::uint64_t handle, LockCaller& caller);

  bool has_ended() const;
  // Lets a commit finish until the deadline, and then ends the database.
  void stop(fuse::Clock::time_point deadline);
  void add_to(MountReport& report) const;

 private:
  using Lock = std::unique_lock<std::mutex>;

  Result<void> write_wal_index(std::uint64_t at, std::string_view bytes);
  bool wait_to_read(Lock& lock, std::uint64_t owner);
  bool wait_until_confirmed(Lock& lock);
  void wait_until_current(Lock& lock);
  void wait_for_commit(Lock& lock, std::uint64_t owner);
  void log_refused_setting();
  Result<void> noted(Result<void> done);

  const std::shared_ptr<DatabaseState> state_;
  const std::shared_ptr<DatabaseWorker> worker_;
  // The kernel's cache has the WAL index. This file only takes what the kernel evicts.
  const CacheFile shm_;
  // Guarded by the state's mutex.
  RefusedSettings refused_settings_;
  WriteLockGate write_lock_;
};

}  // namespace quorate::mount
