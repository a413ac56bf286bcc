// Runs transactions in the engine's draft, and gathers them in the open batch.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the writer thread.
#pragma once

#include <vector>

#include "core/node/slow_transactions.hpp"
#include "core/node/write_limits.hpp"
#include "core/node/write_responder.hpp"

namespace quorate {

class BatchRunner {
 public:
  BatchRunner(NodeContext& node, OutcomeLookup& outcomes, SpaceKeeper& space,
              PendingWrites& pending, WriteResponder& responder)
      : node_(node),
        outcomes_(outcomes),
        space_(space),
        pending_(pending),
        responder_(responder),
        culprits_(node),
        limits_(node, space, pending, culprits_) {}

  // Runs admitted transactions in the open batch, or in a new one if none is open. Those that get
  // no turn go back to the queue. May take the node down.
  void run(std::vector<Submission> submissions);
  // Ends the open batch, in which no transaction has succeeded, and has its answers confirmed.
  void end_without_changes();
  // Undoes the open batch and puts its transactions back, if a deadline in it has passed.
  void expire(std::int64_t now_us);

  // [any] See Submission::next_run_limit_us.
  std::int64_t next_run_limit_us(const Submission& submission, std::int64_t now_us) const {
    return slow_.next_run_limit_us(submission.transaction, submission.bytes, now_us);
  }
  // [any]
  CulpritWatch& culprits() { return culprits_; }

 private:
  bool drop_culprit(std::vector<Submission>& submissions, Batch& batch);
  void extend(std::vector<Submission> submissions);
  void begin(std::vector<Submission> submissions);
  void open_batch(std::vector<Submission> submissions, Batch batch, Result<BatchOutcome> outcome,
                  std::int64_t since_us);
  void run_step(std::vector<Submission> submissions);
  bool answer_without_running(Submission& submission);
  std::vector<Submission> take_open_before(std::vector<Submission> submissions);
  void fail_all(std::vector<Submission> submissions, Error error);
  void add_results(std::vector<Submission> submissions, Batch batch, BatchOutcome& outcome,
                   std::int64_t since_us);
  void add_failure(Submission submission, Error error, std::int64_t now_us);

  NodeContext& node_;
  OutcomeLookup& outcomes_;
  SpaceKeeper& space_;
  PendingWrites& pending_;
  WriteResponder& responder_;
  CulpritWatch culprits_;
  WriteLimits limits_;
  // [any]
  SlowTransactions slow_;
};

}  // namespace quorate
