// Limits what a client's transaction may use while it runs on the leader.
//
// Threads: the writer thread.
#pragma once

#include <optional>
#include <vector>

#include "core/node/culprit_watch.hpp"
#include "core/node/pending_writes.hpp"
#include "core/node/space_keeper.hpp"
#include "core/node/write_allowance.hpp"

namespace quorate {

class WriteLimits {
 public:
  WriteLimits(NodeContext& node, const SpaceKeeper& space, PendingWrites& pending,
              CulpritWatch& culprits)
      : node_(node), space_(space), pending_(pending), culprits_(culprits) {}

  // Returns the limits for running the batch of these submissions. Both must stay in place
  // meanwhile.
  PrepareLimits of(std::vector<Submission>& submissions, const Batch& batch, ConsistencyMode mode);

 private:
  bool may_keep_others_waiting(const Transaction& transaction) const;
  std::optional<Error> reason_to_stop(Submission& submission, const Transaction& transaction,
                                      bool others_wait, std::chrono::microseconds ran);
  std::optional<Error> why_not_define() const;

  NodeContext& node_;
  const SpaceKeeper& space_;
  PendingWrites& pending_;
  CulpritWatch& culprits_;
  WriteAllowance allowance_;
};

// The error for a transaction that has kept others waiting for longer than `busy_write_time`.
Error too_long(std::int64_t took_us);

}  // namespace quorate
