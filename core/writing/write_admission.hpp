// Decides which of the transactions that were taken from the queue run now.
//
// Threads: the writer thread.
#pragma once

#include <optional>
#include <vector>

#include "core/services/node_accounts.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/write_router.hpp"
#include "core/writing/outcome_lookup.hpp"
#include "core/writing/write_batch.hpp"
#include "core/writing/write_responder.hpp"
#include "core/writing/write_scheduler.hpp"

namespace quorate {

class WriteAdmission {
 public:
  WriteAdmission(const NodeRuntime& node, const NodeAccounts& accounts, WriteRouter& router,
                 const OutcomeLookup& outcomes, const UndecidedBatches& batches,
                 WriteScheduler& scheduler, WriteResponder& responder)
      : node_(node),
        accounts_(accounts),
        router_(router),
        outcomes_(outcomes),
        batches_(batches),
        scheduler_(scheduler),
        responder_(responder) {}

  // Returns those that run now. Answers those that already have an outcome or lack the rights,
  // postpones those of which a copy is undecided, and returns to their senders those that would
  // overtake others of their sequence.
  std::vector<Submission> admit(std::vector<Submission> submissions);

 private:
  void refuse_removed_users(std::vector<Submission>& submissions);
  std::optional<WriteBatch::Round> find_copy(const Transaction& transaction,
                                             const WriteBatch& admitted) const;

  const NodeRuntime& node_;
  const NodeAccounts& accounts_;
  WriteRouter& router_;
  const OutcomeLookup& outcomes_;
  const UndecidedBatches& batches_;
  WriteScheduler& scheduler_;
  WriteResponder& responder_;
};

// Any thread. Hands back a submission that would overtake another transaction of its sequence.
void return_early(WriteRouter& router, Submission submission);

}  // namespace quorate
