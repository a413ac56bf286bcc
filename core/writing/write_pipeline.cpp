#include "core/writing/write_pipeline.hpp"

#include <algorithm>
#include <cassert>
#include <iterator>
#include <limits>

namespace quorate {

WritePipeline::WritePipeline(const ReplicaServices& services, const Options& options)
    : node_(services.node),
      cluster_(services.cluster),
      draft_(options.draft),
      scheduler_(services.node, services.cluster, services.health, services.consensus,
                 services.loop, services.router, services.members, services.write_space,
                 options.draft, options.progress, options.outcomes, batches_, *this),
      responder_(services.node, services.health, services.consensus, services.router,
                 options.outcomes, batches_, scheduler_),
      admission_(services.node, services.accounts, services.router, options.outcomes, batches_,
                 scheduler_, responder_),
      culprits_(services.node, services.cluster, services.stall_watch, services.consensus,
                options.writer_cpu_us),
      limits_(services.node, services.cluster, services.stall_watch, services.router,
              services.write_space, batches_, scheduler_, culprits_, options.progress.deferred),
      runner_(services.node, services.cluster, services.health, services.router,
              services.write_space, options.draft, options.progress, options.outcomes, batches_,
              scheduler_, responder_, culprits_, limits_),
      decider_(services.node, services.cluster, services.health, services.consensus, services.loop,
               services.router, services.write_space, options.draft, options.progress, options.held,
               batches_, scheduler_, responder_, options.part_bytes),
      control_(services.node, services.cluster, services.accounts, services.members,
               services.write_space, options.progress, responder_, options.restore_gate, decider_) {
}

void WritePipeline::maintain() {
  const Term term = cluster_.leadership.term;
  if (term == *maintained_term_ || !scheduler_.may_prepare() || !draft_.needs_batch()) return;
  *maintained_term_ = term;
  submit({.transaction = {.id = "maintenance-" + std::to_string(term)},
          .deadline_us = std::numeric_limits<std::int64_t>::max() / 2,
          .done = [maintained = maintained_term_](const Result<WriteReceipt>& receipt) {
            if (receipt) *maintained = 0;
          }});
}

bool WritePipeline::close_batch() {
  if (!batches_.open->submissions.empty()) {
    if (!decider_.has_room()) return false;
    decider_.decide(*std::exchange(batches_.open, std::nullopt));
    return true;
  }
  if (!batches_.in_flight.empty() && !batches_.open->refused.empty() &&
      node_.keeps(Rule::refuse_after_earlier_batches))
    return false;
  runner_.end_without_changes();
  return true;
}

void WritePipeline::propose_other(Submission submission) {
  assert(batches_.empty());
  control_.propose(std::move(submission));
}

void WritePipeline::expire_queued(std::int64_t now_us) {
  const Error late{.code = ErrorCode::deadline_exceeded,
                   .message = "The deadline passed before the transaction started."};
  for (Submission& submission : scheduler_.take_expired(now_us))
    responder_.refuse(submission, late);
}

void WritePipeline::refuse_queued(const Error& error) {
  for (Submission& submission : scheduler_.take_all()) responder_.refuse(submission, error);
}

void WritePipeline::expire(std::int64_t now_us) {
  responder_.expire(now_us);
  runner_.expire(now_us);
  scheduler_.expire_lock(now_us);
  expire_queued(now_us);
  decider_.expire(now_us);
}

std::vector<Submission> WritePipeline::take_untouched() {
  std::vector<Submission> untouched = responder_.take_unanswered();
  if (batches_.open)
    scheduler_.requeue(std::exchange(batches_.open, std::nullopt)->take_submissions());
  std::ranges::move(scheduler_.take_all(), std::back_inserter(untouched));
  return untouched;
}

}  // namespace quorate
