// Lets the transaction that had its turn under the last leader go first under a new one. Nothing
// has been written since it began, so it can run again without a conflict. A new leader knows it by
// its continuation, which is refused and comes back as an opening (core/data/turn_step.hpp).
//
// Threads: the writer thread.
#pragma once

#include <cstdint>

#include "core/cluster/cluster_config.hpp"
#include "core/consensus/types.hpp"
#include "core/data/transaction.hpp"

namespace quorate {

class FormerHolder {
 public:
  explicit FormerHolder(const CoreLimits& limits);

  // Call this whenever the node could run a write as leader.
  void note_term(Term term, std::int64_t now_us);
  // Until when other writes wait, provided that there are steps among them, or have been lately.
  std::int64_t awaited_until_us() const { return until_us_; }

  bool may_have_sent(const Transaction& step) const;
  // Call this before such a step runs.
  void note(const Transaction& step, std::int64_t now_us);

 private:
  const std::int64_t patience_us_;
  Term term_ = 0;
  // 0 until a continuation has come.
  std::uint64_t turn_ = 0;
  std::int64_t until_us_ = 0;
};

}  // namespace quorate
