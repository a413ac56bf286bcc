// What a mount knows about one database that it has fetched. MountedDatabase changes it for the
// requests of applications, and DatabaseWorker for what the cluster says.
//
// Threads: the mutex guards all that is neither constant nor atomic.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "clients/mount/cluster_lock.hpp"
#include "clients/mount/local_replica.hpp"
#include "clients/mount/mount_context.hpp"
#include "clients/mount/page_client.hpp"
#include "clients/mount/read_confirmations.hpp"
#include "clients/mount/sqlite_locks.hpp"

namespace quorate::mount {

// The connection that has SQLite's write lock.
struct LocalWriter {
  enum class Kind : std::uint8_t {
    // It has got the lock on current pages, and may commit.
    granted,
    // It has got the lock without the cluster, as for a checkpoint or a recovery.
    ungranted,
    helper,
  };

  std::uint64_t owner = 0;
  Kind kind = Kind::ungranted;
  // A refusal lasts until it unlocks, because SQLite may repeat a write that has failed.
  std::optional<Error> refusal = {};
  bool has_committed = false;
  // The end of its furthest write to the WAL.
  std::uint64_t written_end = 0;
};

struct DatabaseState {
  // Whether an application's transaction may begin to write now.
  bool may_write(fuse::Clock::time_point now) const;
  bool has_granted_writer() const { return writer && writer->kind == LocalWriter::Kind::granted; }
  // Whether SQLite may be about to publish an accepted commit.
  bool is_publishing() const { return writer && writer->has_committed; }
  // Whether applications read, and the replica should therefore follow the cluster.
  bool is_being_read(fuse::Clock::time_point now) const;
  // Has a helper move the WAL into the database file, as far as other connections allow. Unlocks
  // meanwhile.
  void checkpoint(std::unique_lock<std::mutex>& lock);
  // Returns the fields that all steps share.
  PageStepHead step_head(PageAction action) const;
  // Logs the error unless it has just done so, and draws its consequences.
  void note_failure(std::string_view what, const Error& error);
  // Makes all open files fail for good.
  void end(Error reason);

  const MountContext& context;
  const PageClient client;
  const std::uint64_t epoch;

  std::mutex mutex = {};
  // Requests of applications wait for this,
  std::condition_variable changed = {};
  // and the worker for this.
  std::condition_variable has_work = {};

  LocalReplica replica;
  SqliteLocks locks = {};
  std::optional<LocalWriter> writer = {};
  std::optional<Error> ended = {};
  // An unlock stays unanswered. The end of the mount would answer it.
  bool holds_writer = false;
  // When the last commit has arrived.
  std::atomic<std::chrono::system_clock::time_point> modified_at = std::chrono::system_clock::now();

  // The cluster has commits that SQLite may not see.
  bool is_behind = false;
  // Pages of a commit that its writer may not have published.
  std::vector<PageNumber> doubtful = {};
  // The digest that a helper's commit must lead to, while one is running.
  std::optional<std::uint64_t> applying = {};
  // The number of a commit whose outcome is unknown.
  std::optional<std::uint64_t> unsettled = {};
  std::uint64_t sequence = 0;
  bool is_committing = false;
  // The worker is sending a step, which a commit must not overtake.
  bool is_stepping = false;

  ClusterLock cluster_lock = {};
  // Until when an application is assumed to want the write lock.
  fuse::Clock::time_point wanted_until = {};
  // Why the cluster has refused the lock just now, for a reason that does not pass.
  std::optional<Error> lock_refusal = {};

  // The replica has all that was committed before this time.
  fuse::Clock::time_point current_at = fuse::Clock::now();
  fuse::Clock::time_point read_at = {};
  // The first read that has found the replica old, if it still is.
  std::optional<fuse::Clock::time_point> awaited_since = {};
  ReadConfirmations confirmations = {};
  // Counts the commits whose writers have unlocked.
  std::uint64_t published = 0;

  // Since the last commit. The kernel does not cache them.
  std::size_t wal_reads = 0;

  std::string logged = {};
  fuse::Clock::time_point logged_at = {};
};

}  // namespace quorate::mount
