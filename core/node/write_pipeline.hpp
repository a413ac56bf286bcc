// The leader's side of a write: collects transactions, runs them, commits them through the log, and
// sends the responses. Batches follow one another: while one is being committed, the next one
// gathers.
//
// A response that depends on data but commits nothing (a failed statement, a version conflict, a
// key in use) must be as reliable as an acknowledgement. If it was computed on top of transactions
// in flight, it is sent once these are committed. Any other is sent once a majority has confirmed
// that this node was still the leader when it was computed. If leadership was lost, the transaction
// is returned and the new leader runs it.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the writer thread.
#pragma once

#include <atomic>
#include <map>
#include <optional>
#include <vector>

#include "core/node/content_restore.hpp"
#include "core/node/membership_manager.hpp"
#include "core/node/outcome_lookup.hpp"
#include "core/node/sequence_order.hpp"
#include "core/node/slow_transactions.hpp"
#include "core/node/space_keeper.hpp"
#include "core/node/write_allowance.hpp"
#include "core/query_times.hpp"

namespace quorate {

class WritePipeline {
 public:
  WritePipeline(NodeContext& node, OutcomeLookup& outcomes, const MembershipManager& members,
                const ContentRestore& restore, SpaceKeeper& space)
      : node_(node),
        outcomes_(outcomes),
        members_(members),
        restore_(restore),
        space_(space),
        queue_(node.options.limits) {}

  // [any] See DbNode::submit().
  void submit(Submission&& submission);
  // [any]
  std::size_t queued() const { return queue_.size(); }

  // Runs queued transactions, if the node can commit them now.
  void process_queue();
  // As leader: submits an empty transaction, once per term, if the engine needs a batch.
  void maintain();

  // --- for the component that applies committed entries ---
  // In dual_write, the other data nodes commit before the leader. Returns true while it should
  // still wait for them, which is limited by Timing::commit_wait.
  bool waits_for_followers(const Entry& entry);
  bool is_gathering() const {
    return in_flight_ && in_flight_->stage == InFlight::Stage::gathering;
  }
  bool is_deciding() const { return in_flight_.has_value(); }
  bool has_in_flight(BatchId id) const { return in_flight_ && in_flight_->id == id; }
  // Whether the entry is the latest part of the batch in flight.
  bool is_own(Position position) const;
  // The entry is committed, and this node will apply it next. Reads on this node wait for it, so
  // the clients need not.
  void answer_before_applying(const Entry& entry);
  // The entry has been applied. If it was proposed here, the batch in flight continues or
  // completes. If it took the place of what was proposed here, the batch was definitely not applied
  // and is returned.
  void settle(const Entry& entry);
  // Completes the batch in flight, which is committed although this node cannot apply it.
  void complete_unapplied();

  // --- from other nodes ---
  void handle(const NodeId& from, PrepareReply& answer);
  // Repeats the prepare request to a node that has come up and may have missed it.
  void on_report(const NodeId& from);
  // Proposes or abandons a batch that is being prepared, once that is clear from the replies, lost
  // connections and the deadline.
  void check_prepares();

  // Sends the answer, which depends only on committed data, once leadership is confirmed.
  void confirm(Submission submission, Result<WriteReceipt> answer);
  Result<CallResponse> state_of_key(const std::string& key);
  bool is_in_flight(const std::string& transaction_id) const;

  // --- deadlines and shutdown ---
  void expire_queued(std::int64_t now_us);
  void expire(std::int64_t now_us);
  void refuse_queued(const Error& error);
  // This node is not the leader any more. Returns what was definitely not applied, to be retried on
  // the new leader. What the new leader may still commit stays in flight until the log shows the
  // outcome.
  void on_leadership_lost() { give_back(may_be_given_back()); }
  // Fails what is in flight, with an unknown outcome if it may still be committed.
  void fail_deciding(const std::string& why);
  // Removes and returns what can be retried on another node.
  std::vector<Submission> take_untouched();

 private:
  // A response that commits nothing, usually a refusal. It is not sent before it is certain.
  struct PendingAnswer {
    // `done` is null once it has been called.
    Submission submission;
    Result<WriteReceipt> answer;
    // How many of the batch's successful transactions ran before it.
    std::size_t after = 0;
  };

  struct InFlight {
    // gathering: prepared here, and more transactions may be added. preparing: being prepared on
    // the other data nodes. proposed: on its way into the log.
    enum class Stage { gathering, preparing, proposed };
    EntryKind kind = EntryKind::batch;
    Stage stage = Stage::proposed;
    Term term = 0;
    // How long the statements have taken in total.
    std::int64_t prepared_us = 0;
    // When the statements would have started if they had run without a break.
    std::int64_t begun_us = 0;
    ConsistencyMode mode = ConsistencyMode::quorum;
    BatchId id = {};
    Batch batch = {};
    std::int64_t clock_us = 0;
    std::shared_ptr<const std::string> payload = {};
    // Which part of the batch `payload` is.
    std::uint32_t part = 0;
    // Number of parts so far.
    std::uint32_t parts = 0;
    // The engine has returned all changes.
    bool is_sealed = false;
    // The last part commits the batch.
    bool is_last_part = true;
    // Number of transactions whose outcomes are in the parts so far, where other nodes need them.
    std::size_t told = 0;
    // Total size of the submissions.
    std::size_t bytes = 0;
    // Total size of the parts so far.
    std::size_t logged_bytes = 0;
    // In the order of `batch`. `done` is null once it has been called.
    std::vector<Submission> submissions = {};
    // All of them are successful.
    std::vector<Result<TransactionResult>> results = {};
    // Computed on top of this batch, and valid once it is committed.
    std::vector<PendingAnswer> refused = {};
    std::map<NodeId, std::optional<PrepareReply>> prepares = {};
    std::int64_t prepare_deadline_us = 0;
    // 0 until the leader waits for the other data nodes to commit.
    std::int64_t commit_deadline_us = 0;
    // Number of the latest proposal, to recognize its answer.
    std::uint64_t proposal = 0;
    // Set once the log has accepted the entry.
    Position position = {};
    // All clients have their responses.
    bool is_answered = false;
  };

  // write_pipeline.cpp: from the queue to a batch that is prepared on this node
  bool may_prepare() const;
  void schedule();
  void schedule_briefly();
  bool is_short(const Transaction& transaction) const;
  void go_on_at(std::int64_t when_us);
  // True if no node can commit the batch in flight, because its last part has not been proposed.
  bool may_be_given_back() const {
    return in_flight_ &&
           (in_flight_->stage != InFlight::Stage::proposed || !in_flight_->is_last_part);
  }
  void prepare(std::vector<Submission> submissions);
  void propose_other(Submission submission);
  void take_back_gathered(std::vector<Submission>& submissions, Batch& batch);
  void fail_preparing(std::vector<Submission> submissions, Batch batch, const Error& error);
  void add_prepared(std::vector<Submission> submissions, Batch batch, BatchOutcome& outcome,
                    std::int64_t since_us);

  // write_admission.cpp: which of the queued transactions run now
  void refuse_removed_users(std::vector<Submission>& submissions);
  std::vector<Submission> admitted(std::vector<Submission> submissions);
  void return_to_sender(Submission submission);
  void return_early(Submission submission);

  // write_decision.cpp: from a prepared batch to the log, or to its end
  void close_batch();
  void send_part();
  std::vector<KnownTransaction> take_outcomes_for_part(std::size_t bytes);
  void fail_changes(const Error& error);
  void refuse_for_space();
  void prepare_on_others();
  void send_prepare(const NodeId& member);
  void propose();
  void on_proposal(std::uint64_t proposal, const ProposalAnswer& answer);
  void abandon(const Error& error);
  void end_series();
  void fail_in_flight(const Error& error);
  void give_back(bool in_flight_too);

  // write_limits.cpp: what a transaction may use while it runs
  PrepareLimits prepare_limits(std::vector<Submission>& submissions, ConsistencyMode mode);
  std::optional<Error> reason_to_stop(Submission& submission, bool others_wait,
                                      std::chrono::microseconds ran);
  std::optional<Error> reason_to_give_up() const;
  std::optional<Error> why_not_define() const;

  // write_answers.cpp: responses to clients
  void answer_in_flight();
  void answer(InFlight& done);
  static void report_spans(const InFlight& done, std::int64_t now_us);
  void answer_all(InFlight& done);
  void refuse(Submission& submission, Error error);
  void confirm(std::vector<PendingAnswer> answers);
  void on_confirmed(std::uint64_t round, bool leads);
  void tell(std::vector<PendingAnswer> answers);
  void expire_answers(std::int64_t now_us);
  void expire_in_flight(std::int64_t now_us);
  void take_back_answers(std::vector<Submission>& back);
  bool awaits_answer(const std::string& key) const;

  NodeContext& node_;
  OutcomeLookup& outcomes_;
  const MembershipManager& members_;
  const ContentRestore& restore_;
  SpaceKeeper& space_;
  // [any]
  CommitQueue queue_;
  // [any]
  SlowTransactions slow_transactions_;
  // About as long as the flush of the log, for which the same thread waits afterwards.
  static constexpr std::int64_t kShortUs = 300;
  // [any] Of transactions that ran alone. Unknown ones are not short.
  QueryTimes run_times_{kShortUs, 2 * kShortUs};
  std::atomic<bool> is_scheduled_ = false;
  WriteAllowance allowance_;
  SequenceOrder order_;
  std::optional<InFlight> in_flight_;
  std::uint64_t proposals_ = 0;
  // By confirmation round.
  std::map<std::uint64_t, std::vector<PendingAnswer>> unconfirmed_;
  bool has_timer_ = false;
  // The last term in which the engine got a batch that it had asked for.
  Term maintained_term_ = 0;
};

}  // namespace quorate
