// Runs the queries to a database that replicates itself. Short ones share a round trip, and long
// ones make way for them.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <deque>
#include <list>
#include <vector>

#include "base/util/guaranteed_callback.hpp"
#include "core/coordinator/server_survey.hpp"
#include "core/runtime/executor.hpp"
#include "core/telemetry/query_times.hpp"

namespace quorate {

class SharedReads {
 public:
  struct PendingRead {
    // Its deadline is that of the attempt.
    Query query;
    Deadline deadline;
    std::uint64_t min_index = 0;
    GuaranteedCallback<QueryResponse> done;
    // From then on, only `done` may change, and only for the one who sets `is_answered`.
    bool has_begun = false;
    std::atomic<bool> is_answered = false;

    // Only the first answer counts.
    void answer(Result<QueryResponse> response) {
      if (!is_answered.exchange(true)) done(std::move(response));
    }
  };

  // All must outlive it, and `readers` must be stopped before it is destroyed.
  SharedReads(const SharedOptions& options, SessionPool& pool, ServerSurvey& servers,
              Executor& readers)
      : options_(options), pool_(pool), servers_(servers), readers_(readers) {}

  void submit(std::shared_ptr<PendingRead> read);
  // Those that wait behind one that takes long are read again, by somebody else.
  void pass_on_late_reads(Deadline now);
  void end_expired_reads(Deadline now);

 private:
  using Reads = std::vector<std::shared_ptr<PendingRead>>;

  void read_next();
  void read_alone(const std::shared_ptr<PendingRead>& read);
  // When its thread is needed for others, because it takes long.
  void read_later(const std::shared_ptr<PendingRead>& read);
  void read_next_long();
  // Sends all of them at once.
  void read_together(const Reads& reads);
  bool may_share(const PendingRead& read) const;
  Result<QueryResponse> respond(const PendingRead& read, std::uint64_t seen,
                                Result<QueryResult> result);

  const SharedOptions& options_;
  SessionPool& pool_;
  ServerSurvey& servers_;
  Executor& readers_;
  // Under load, even the shortest ones take some milliseconds.
  QueryTimes read_times_{5'000};

  Mutex mutex_;
  std::deque<std::shared_ptr<PendingRead>> waiting_reads_ GUARDED_BY(mutex_);
  // Tasks that will take from them.
  std::size_t read_tasks_ GUARDED_BY(mutex_) = 0;
  // Those that have taken long already. Only some of them run at the same time, so that there are
  // threads for the others, but those run to their end.
  std::deque<std::shared_ptr<PendingRead>> long_reads_ GUARDED_BY(mutex_);
  std::size_t long_readers_ GUARDED_BY(mutex_) = 0;
  // Those that are read together, and since when.
  std::list<std::pair<Deadline, Reads>> shared_reads_ GUARDED_BY(mutex_);
};

}  // namespace quorate
