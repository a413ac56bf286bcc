// Decides which of the transactions that were taken from the queue run now.
//
// Threads: the writer thread.
#pragma once

#include <optional>
#include <vector>

#include "core/node/write_responder.hpp"

namespace quorate {

class WriteAdmission {
 public:
  WriteAdmission(NodeContext& node, const OutcomeLookup& outcomes, PendingWrites& pending,
                 WriteResponder& responder)
      : node_(node), outcomes_(outcomes), pending_(pending), responder_(responder) {}

  // Returns those that run now. Answers those that already have an outcome or lack the rights,
  // postpones those of which a copy is undecided, and returns to their senders those that would
  // overtake others of their sequence.
  std::vector<Submission> admit(std::vector<Submission> submissions);

 private:
  void refuse_removed_users(std::vector<Submission>& submissions);
  std::optional<WriteBatch::Round> find_copy(const Transaction& transaction,
                                             const WriteBatch& admitted) const;

  NodeContext& node_;
  const OutcomeLookup& outcomes_;
  PendingWrites& pending_;
  WriteResponder& responder_;
};

// Any thread. Hands back a submission that has not run here.
void return_to_sender(const NodeContext& node, Submission submission);
// The same, for one that would overtake another transaction of its sequence.
void return_early(const NodeContext& node, Submission submission);

}  // namespace quorate
