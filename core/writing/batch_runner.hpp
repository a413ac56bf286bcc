// Runs transactions in the engine's draft, and gathers them in the open batch.
//
// Threads: the writer thread.
#pragma once

#include <vector>

#include "core/services/cluster_state.hpp"
#include "core/services/node_health.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/shared_space.hpp"
#include "core/services/write_router.hpp"
#include "core/storage/engine_draft.hpp"
#include "core/writing/culprit_watch.hpp"
#include "core/writing/outcome_lookup.hpp"
#include "core/writing/replica_progress.hpp"
#include "core/writing/write_batch.hpp"
#include "core/writing/write_limits.hpp"
#include "core/writing/write_responder.hpp"
#include "core/writing/write_scheduler.hpp"

namespace quorate {

class BatchRunner {
 public:
  BatchRunner(const NodeRuntime& node, const ClusterState& cluster, NodeHealth& health,
              WriteRouter& router, SpaceForWrites& space, EngineDraft& draft,
              const ReplicaProgress& progress, OutcomeLookup& outcomes, UndecidedBatches& batches,
              WriteScheduler& scheduler, WriteResponder& responder, CulpritWatch& culprits,
              WriteLimits& limits)
      : node_(node),
        cluster_(cluster),
        health_(health),
        router_(router),
        space_(space),
        draft_(draft),
        progress_(progress),
        outcomes_(outcomes),
        batches_(batches),
        scheduler_(scheduler),
        responder_(responder),
        culprits_(culprits),
        limits_(limits) {}

  // Runs admitted transactions in the open batch, or in a new one if none is open. Those that do
  // not get to run go back to the queue. May take the node down.
  void run(std::vector<Submission> submissions);
  // Ends the open batch, in which no transaction has succeeded, and has its answers confirmed.
  void end_without_changes();
  // Undoes the open batch and puts its transactions back, if a deadline in it has passed.
  void expire(std::int64_t now_us);

 private:
  bool drop_culprit(std::vector<Submission>& submissions, Batch& batch);
  void extend(std::vector<Submission> submissions);
  void begin(std::vector<Submission> submissions);
  void open_batch(std::vector<Submission> submissions, Batch batch, Result<BatchOutcome> outcome,
                  ConsistencyMode mode, std::int64_t since_us);
  void run_step(std::vector<Submission> submissions);
  bool answer_without_running(Submission& submission);
  void answer_tried(Submission submission, Result<TransactionResult> result, ConsistencyMode mode);
  void end_step(std::vector<Submission> submissions, Batch batch, Result<BatchOutcome> outcome,
                ConsistencyMode mode, std::int64_t since_us);
  std::vector<Submission> take_open_before(std::vector<Submission> submissions);
  void fail_all(std::vector<Submission> submissions, Error error);
  void add_results(std::vector<Submission> submissions, Batch batch, BatchOutcome& outcome,
                   std::int64_t since_us);
  void add_failure(Submission submission, Error error, std::int64_t now_us);

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  NodeHealth& health_;
  WriteRouter& router_;
  SpaceForWrites& space_;
  EngineDraft& draft_;
  const ReplicaProgress& progress_;
  OutcomeLookup& outcomes_;
  UndecidedBatches& batches_;
  WriteScheduler& scheduler_;
  WriteResponder& responder_;
  CulpritWatch& culprits_;
  WriteLimits& limits_;
};

}  // namespace quorate
