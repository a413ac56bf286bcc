// Lets the transactions that had the write lock under the last leader go first under a new one, in
// an order in which they can run again without a conflict. A new leader knows each by its
// continuation, which is refused and comes back as an opening (core/data/write_lock_steps.hpp).
//
// Several may have committed in the last leader's draft, each on top of the one before. Nobody
// knows how many, or their order. So a commit that fails is tried again whenever another one has
// succeeded, and the transaction that was still open runs when the wait is over.
//
// Threads: the writer thread.
#pragma once

#include <cstdint>
#include <set>

#include "core/cluster/cluster_config.hpp"
#include "core/consensus/types.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

// `overlaps` is may_overlap() of the step. One that does not overlap was the only one.
class FormerHolder {
 public:
  explicit FormerHolder(const CoreLimits& limits);

  // Call this whenever the node could run a write as leader.
  void note_term(Term term, std::int64_t now_us);
  // Until when other writes wait, provided that there are steps among them, or have been lately.
  std::int64_t awaited_until_us() const { return until_us_; }
  // Whether a transaction has sent its continuation, and has not run again yet.
  bool knows_any() const { return !known_.empty(); }
  void forget_all() { known_.clear(); }

  bool goes_first(const Transaction& step, bool overlaps, std::int64_t now_us) const;
  // Call this before such a step runs.
  void note(const Transaction& step, bool overlaps, std::int64_t now_us);
  // Call this with each step that has run. Returns true if it has failed, and is to be queued
  // again.
  bool retries(const Transaction& step, const Result<TransactionResult>& result,
               std::int64_t now_us);

 private:
  std::int64_t patience_us() const;

  const Live<std::chrono::milliseconds> silence_;
  Term term_ = 0;
  std::int64_t until_us_ = 0;
  bool has_heard_one_ = false;
  // By LockStep::id.
  std::set<std::uint64_t> known_;
  // Those that have failed since the last success.
  std::set<std::uint64_t> failed_;
};

}  // namespace quorate
