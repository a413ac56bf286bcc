// Sends the responses to writes.
//
// A response that depends on data but commits nothing (a failed statement, a version conflict, a
// key in use) must be as reliable as an acknowledgement. It is sent once all that it rests on is
// committed, and a majority has confirmed that this node was still the leader when it was computed:
// by committing its batch, or by a round of heartbeats.
//
// Threads: the writer thread.
#pragma once

#include <map>
#include <vector>

#include "core/services/consensus.hpp"
#include "core/services/node_health.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/write_router.hpp"
#include "core/writing/outcome_lookup.hpp"
#include "core/writing/write_batch.hpp"
#include "core/writing/write_scheduler.hpp"

namespace quorate {

class WriteResponder {
 public:
  WriteResponder(const NodeRuntime& node, const NodeHealth& health, Consensus& consensus,
                 WriteRouter& router, OutcomeLookup& outcomes, UndecidedBatches& batches,
                 WriteScheduler& scheduler)
      : node_(node),
        health_(health),
        consensus_(consensus),
        router_(router),
        outcomes_(outcomes),
        batches_(batches),
        scheduler_(scheduler) {}

  // Answers everyone in a batch that is committed, and tells the queue that they may come back.
  void acknowledge(WriteBatch& done);
  // Only sends the responses.
  void answer_all(WriteBatch& done);
  // Fails a submission at once.
  void refuse(Submission& submission, Error error);
  // Sends answers that depend only on committed data, once leadership is confirmed.
  void confirm(std::vector<PendingAnswer> answers);
  void confirm(Submission submission, Result<WriteReceipt> answer);
  // Sends a step's answer once the batches under it are committed, and leadership is confirmed or
  // `is_current` already. If they are lost, the step runs again.
  void answer_once_decided(Submission submission, Result<WriteReceipt> answer, bool is_current);

  // Fails those whose deadline has passed and who wait for a confirmation or a batch in flight.
  void expire(std::int64_t now_us);
  // Removes the transactions that commit nothing and are not answered yet, to be run again.
  std::vector<Submission> take_unanswered();
  Result<CallResponse> state_of_key(const std::string& key) const;

 private:
  void on_confirmed(std::uint64_t round, std::int64_t asked_us, bool leads);
  void tell(std::vector<PendingAnswer> answers);
  void expire(std::vector<PendingAnswer>& answers, std::int64_t now_us);
  bool is_pending(const std::string& key) const;

  const NodeRuntime& node_;
  const NodeHealth& health_;
  Consensus& consensus_;
  WriteRouter& router_;
  OutcomeLookup& outcomes_;
  UndecidedBatches& batches_;
  WriteScheduler& scheduler_;
  std::uint64_t rounds_ = 0;
  // By confirmation round.
  std::map<std::uint64_t, std::vector<PendingAnswer>> unconfirmed_;
};

}  // namespace quorate
