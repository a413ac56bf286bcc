// Submissions that wait for the leader's writer thread. Whatever arrives while a batch is being
// committed forms the next batch (group commit, as in ClickHouse Keeper and LevelDB). Most clients
// send their next transaction as soon as they get a response. The first few of these would form a
// small batch that all others have to wait for, so the next batch may wait until about as many have
// arrived. This is similar to PostgreSQL's commit_delay, but the queue only waits when more
// transactions are expected, and never longer than Timing::gather.
#pragma once

#include <deque>
#include <functional>
#include <limits>
#include <mutex>
#include <optional>
#include <vector>

#include "core/cluster/cluster_config.hpp"
#include "core/consensus/types.hpp"
#include "core/services/submission.hpp"
#include "core/wire/transport.hpp"

namespace quorate {

// Thread-safe.
class CommitQueue {
 public:
  explicit CommitQueue(const CoreLimits& limits) : limits_(limits) {}

  // Returns false and leaves the submission untouched if the queue is full. A forwarded submission
  // is always accepted: the process it comes from has already counted it against its own limits,
  // and a refusal that ignores earlier copies of the transaction might be wrong.
  [[nodiscard]] bool push(Submission& submission);
  // Puts a submission back that was taken from the queue. Those with a larger next_run_limit_us go
  // behind the others.
  void put_back(Submission submission);
  // Returns one that had no turn. It goes ahead of those with the same next_run_limit_us.
  void put_in_front(Submission submission);

  // What has been taken so far for a batch that is still gathering.
  struct GatheringBatch {
    ConsistencyMode mode = ConsistencyMode::quorum;
    std::size_t transactions = 0;
    std::size_t bytes = 0;
  };
  // Takes the next batch or, with `begun`, more for the batch that is gathering: up to `most`
  // transactions of the same consistency mode, within the batch limits. A slow transaction (see
  // Submission::next_run_limit_us) and a submission of another kind are taken alone. Returns an
  // empty vector if nothing is queued, or nothing that fits the batch.
  std::vector<Submission> take_batch(ConsistencyMode cluster_mode,
                                     std::optional<GatheringBatch> begun = {},
                                     std::size_t most = std::numeric_limits<std::size_t>::max(),
                                     std::int64_t now_us = 0);

  // Tells the queue that `returning` clients have just received their responses and will probably
  // send more. What is queued waits for them until `until_us`, unless it is at least half as many:
  // then it is a decent batch already, or part of a steady stream from other clients.
  // `gathered` more have been taken for the next batch already.
  void expect(std::size_t returning, std::int64_t until_us, std::size_t gathered = 0);
  // Returns when to take what is queued, or nullopt to take it now, if only as part of a batch that
  // keeps gathering.
  std::optional<std::int64_t> gathers_until(std::int64_t now_us) const;
  // Returns whether a batch that has taken everything that fits should wait for more.
  bool expects_more(std::int64_t now_us) const;

  // Returns whether a slow transaction has its turn as soon as no other batch is under way.
  bool has_slow_due(std::int64_t now_us) const;

  using Filter = std::function<bool(const Submission&)>;
  bool has_any(const Filter& matches) const;
  std::optional<Submission> take_first(const Filter& matches);
  // Takes the submission that is next, if it matches.
  std::optional<Submission> take_next_if(const Filter& matches);
  // Lets all others that are not slow go first.
  void move_back(const Filter& matches);

  std::vector<Submission> take_expired(std::int64_t now_us);
  std::vector<Submission> take_all();
  bool empty() const;
  std::size_t size() const;
  // Returns whether a transaction with this key is queued.
  bool has_key(const std::string& key) const;

 private:
  void insert(Submission&& submission);
  std::size_t prompt() const;
  Submission take(std::size_t place = 0);
  bool waits(std::int64_t now_us) const;

  const CoreLimits limits_;
  mutable std::mutex mutex_;
  // Everything below is guarded by mutex_.
  // Ordered by next_run_limit_us, then by arrival.
  std::deque<Submission> submissions_;
  // When the slow transaction that is being processed was taken; 0 if there is none.
  std::int64_t slow_since_us_ = 0;
  // When the next slow transaction may go ahead of the others.
  std::int64_t next_slow_us_ = 0;
  std::size_t bytes_ = 0;
  // Number of submissions to wait for, including those already queued.
  std::size_t expected_ = 0;
  std::int64_t expected_until_us_ = 0;
};

}  // namespace quorate
