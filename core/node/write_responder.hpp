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

#include "core/node/outcome_lookup.hpp"
#include "core/node/pending_writes.hpp"

namespace quorate {

class WriteResponder {
 public:
  WriteResponder(NodeContext& node, OutcomeLookup& outcomes, PendingWrites& pending)
      : node_(node), outcomes_(outcomes), pending_(pending) {}

  // Answers everyone in a batch that is committed, and tells the queue that they may come back.
  void acknowledge(WriteBatch& done);
  // Only sends the responses.
  void answer_all(WriteBatch& done);
  // Fails a submission at once.
  void refuse(Submission& submission, Error error);
  // Sends answers that depend only on committed data, once leadership is confirmed.
  void confirm(std::vector<PendingAnswer> answers);
  void confirm(Submission submission, Result<WriteReceipt> answer);

  // Fails those whose deadline has passed and who wait for a confirmation or a batch in flight.
  void expire(std::int64_t now_us);
  // Removes the transactions that commit nothing and are not answered yet, to be run again.
  std::vector<Submission> take_unanswered();
  Result<CallResponse> state_of_key(const std::string& key) const;

 private:
  void on_confirmed(std::uint64_t round, bool leads);
  void tell(std::vector<PendingAnswer> answers);
  void expire(std::vector<PendingAnswer>& answers, std::int64_t now_us);
  bool is_pending(const std::string& key) const;

  NodeContext& node_;
  OutcomeLookup& outcomes_;
  PendingWrites& pending_;
  std::uint64_t rounds_ = 0;
  // By confirmation round.
  std::map<std::uint64_t, std::vector<PendingAnswer>> unconfirmed_;
};

}  // namespace quorate
