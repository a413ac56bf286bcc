// Limits what a client's transaction may use while it runs on the leader.
//
// Threads: the writer thread.
#pragma once

#include <optional>
#include <vector>

#include "base/util/stall_watch.hpp"
#include "core/services/cluster_state.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/shared_space.hpp"
#include "core/services/write_router.hpp"
#include "core/writing/culprit_watch.hpp"
#include "core/writing/write_allowance.hpp"
#include "core/writing/write_batch.hpp"
#include "core/writing/write_scheduler.hpp"

namespace quorate {

class WriteLimits {
 public:
  WriteLimits(const NodeRuntime& node, const ClusterState& cluster, StallWatch& stall_watch,
              const WriteRouter& router, const SpaceForWrites& space,
              const UndecidedBatches& batches, WriteScheduler& scheduler, CulpritWatch& culprits,
              DeferredBatches& deferred)
      : node_(node),
        cluster_(cluster),
        stall_watch_(stall_watch),
        router_(router),
        space_(space),
        batches_(batches),
        scheduler_(scheduler),
        culprits_(culprits),
        deferred_(deferred) {}

  // Returns the limits for running the batch of these submissions. Both must stay in place
  // meanwhile.
  PrepareLimits of(std::vector<Submission>& submissions, const Batch& batch, ConsistencyMode mode);

 private:
  bool may_keep_others_waiting(const Transaction& transaction) const;
  Error missed_deadline(const Submission& submission, std::int64_t took_us) const;
  std::optional<Error> reason_to_stop(Submission& submission, const Transaction& transaction,
                                      bool others_wait, std::chrono::microseconds ran);
  std::optional<Error> why_not_define() const;

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  StallWatch& stall_watch_;
  const WriteRouter& router_;
  const SpaceForWrites& space_;
  const UndecidedBatches& batches_;
  WriteScheduler& scheduler_;
  CulpritWatch& culprits_;
  DeferredBatches& deferred_;
  WriteAllowance allowance_;
};

// The error for a transaction that has kept others waiting for longer than `busy_write_time`.
Error too_long(std::int64_t took_us);

}  // namespace quorate
