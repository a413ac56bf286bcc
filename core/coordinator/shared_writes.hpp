// Queues the writes to a database that replicates itself, and retries them until they are decided.
//
// Thread-safe.
#pragma once

#include <array>
#include <atomic>
#include <deque>

#include "core/coordinator/shared_attempts.hpp"
#include "core/runtime/executor.hpp"
#include "core/telemetry/core_counts.hpp"

namespace quorate {

class SharedWrites {
 public:
  using Pending = SharedAttempts::Pending;

  // All must outlive it, and `writers` must be stopped before it is destroyed.
  SharedWrites(const SharedOptions& options, SessionPool& pool, SharedAttempts& attempts,
               Executor& writers)
      : options_(options), pool_(pool), attempts_(attempts), writers_(writers) {}

  void submit(Pending pending);
  // Ends what has waited or been silent for too long. All sessions may be waiting for a server.
  void sweep(Deadline now);
  // Refuses new writes, and blocks until the accepted ones are answered. Returns false if some are
  // left at the deadline.
  bool drain(Deadline deadline);
  CoreCounts counts() const;

 private:
  void write_next();
  void run(Pending pending);
  void run_step(Pending pending);
  // When its thread is needed for others, because it waits for a lock.
  void run_later(Pending pending);
  void retry_next();
  void answer(Pending& pending, Result<WriteReceipt> receipt);

  const SharedOptions& options_;
  SessionPool& pool_;
  SharedAttempts& attempts_;
  Executor& writers_;
  OpenSessions open_sessions_{options_.limits, options_.sessions};
  std::atomic<std::uint64_t> decided_ = 0;
  std::array<std::atomic<std::uint64_t>, kErrorCodes> refused_{};

  Mutex mutex_;
  ConditionVariable all_answered_;
  std::deque<Pending> queue_ GUARDED_BY(mutex_);
  // Those that have waited for locks. Only some of them try again at the same time, so that there
  // are threads for the others.
  std::deque<Pending> postponed_ GUARDED_BY(mutex_);
  std::size_t retrying_ GUARDED_BY(mutex_) = 0;
  std::size_t outstanding_ GUARDED_BY(mutex_) = 0;
  bool is_stopping_ GUARDED_BY(mutex_) = false;
};

}  // namespace quorate
