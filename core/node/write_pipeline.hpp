// The leader's side of a write. Moves transactions from the queue through WriteAdmission,
// BatchRunner and BatchDecider to WriteResponder, and chooses where a batch begins and ends.
//
// In quorum mode, the next batch runs in the draft while earlier ones are being decided. Batches in
// dual_write, batches of several parts, slow transactions and entries of other kinds have nothing
// on top of them. While a transaction over several requests has its turn, only its steps run.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the writer thread.
#pragma once

#include <atomic>
#include <vector>

#include "core/node/batch_decider.hpp"
#include "core/node/batch_runner.hpp"
#include "core/node/content_restore.hpp"
#include "core/node/former_holder.hpp"
#include "core/node/forwarders.hpp"
#include "core/node/membership_manager.hpp"
#include "core/node/write_admission.hpp"

namespace quorate {

class WritePipeline {
 public:
  WritePipeline(NodeContext& node, OutcomeLookup& outcomes, const MembershipManager& members,
                const LeadershipTransfer& transfer, const ContentRestore& restore,
                SpaceKeeper& space)
      : node_(node),
        outcomes_(outcomes),
        members_(members),
        transfer_(transfer),
        restore_(restore),
        space_(space),
        pending_(node.options.limits),
        former_holder_(node.options.limits),
        forwarders_(node),
        responder_(node, outcomes, pending_),
        admission_(node, outcomes, pending_, responder_),
        runner_(node, outcomes, space, pending_, responder_),
        decider_(node, space, pending_, responder_) {}

  // [any] See DbNode::submit().
  void submit(Submission&& submission);
  // [any]
  std::size_t queued() const { return pending_.queue.size(); }

  // Runs queued transactions and closes batches, as far as the node can now.
  void process_queue();
  // As leader: submits an empty transaction if the engine needs a batch. One that fails is not
  // repeated in the same term.
  void maintain();

  // See LeadershipTransfer::advance().
  std::optional<std::int64_t> busy_until_us() const;

  BatchDecider& decider() { return decider_; }
  // [any]
  CulpritWatch& culprits() { return runner_.culprits(); }
  void on_unreachable(const NodeId& node) { forwarders_.on_unreachable(node); }
  // Sends the answer, which depends only on committed data, once leadership is confirmed.
  void confirm(Submission submission, Result<WriteReceipt> answer) {
    responder_.confirm(std::move(submission), std::move(answer));
  }
  Result<CallResponse> state_of_key(const std::string& key) const {
    return responder_.state_of_key(key);
  }
  bool is_in_flight(const std::string& transaction_id) const {
    return pending_.has_run(transaction_id);
  }

  // --- deadlines and shutdown ---
  void expire_queued(std::int64_t now_us);
  void expire(std::int64_t now_us);
  void refuse_queued(const Error& error);
  // Removes and returns what can be retried on another node.
  std::vector<Submission> take_untouched();

 private:
  bool may_prepare() const;
  void schedule();
  void go_on_at(std::int64_t when_us);
  bool advance(std::int64_t now_us);
  bool may_run(std::int64_t now_us) const;
  bool run_next(std::int64_t now_us);
  bool serve_turn(std::int64_t now_us);
  bool serve_former_holder(std::int64_t now_us);
  bool close_batch();
  void propose_other(Submission submission);

  NodeContext& node_;
  const OutcomeLookup& outcomes_;
  const MembershipManager& members_;
  const LeadershipTransfer& transfer_;
  const ContentRestore& restore_;
  SpaceKeeper& space_;
  PendingWrites pending_;
  FormerHolder former_holder_;
  Forwarders forwarders_;
  WriteResponder responder_;
  WriteAdmission admission_;
  BatchRunner runner_;
  BatchDecider decider_;
  // [any]
  std::atomic<bool> is_scheduled_ = false;
  // When the next timer fires; 0 if none is set.
  std::int64_t timer_us_ = 0;
  // The term in which a batch that the engine has asked for is under way, or has failed. Its
  // callback may outlive the pipeline.
  const std::shared_ptr<std::atomic<Term>> maintained_term_ =
      std::make_shared<std::atomic<Term>>(0);
};

}  // namespace quorate
