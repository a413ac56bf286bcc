// Decides which writes of one database run next, and where a batch begins and ends. It alone has
// the queue, the write lock and the order of sequences. The stages that do the work tell it what
// has happened.
//
// In quorum mode, the next batch runs in the draft while earlier ones are being decided. Batches in
// dual_write, batches of several parts, slow transactions and entries of other kinds have nothing
// on top of them. While an interactive transaction has the write lock, only its steps run. They too
// may run on top of undecided batches, and such transactions gather in a batch of their own.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the writer thread.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/services/cluster_state.hpp"
#include "core/services/consensus.hpp"
#include "core/services/member_changes.hpp"
#include "core/services/node_health.hpp"
#include "core/services/node_loop.hpp"
#include "core/services/node_runtime.hpp"
#include "core/services/shared_space.hpp"
#include "core/services/write_router.hpp"
#include "core/storage/engine_draft.hpp"
#include "core/writing/commit_queue.hpp"
#include "core/writing/former_holder.hpp"
#include "core/writing/forwarders.hpp"
#include "core/writing/outcome_lookup.hpp"
#include "core/writing/replica_progress.hpp"
#include "core/writing/sequence_order.hpp"
#include "core/writing/slow_transactions.hpp"
#include "core/writing/write_batch.hpp"
#include "core/writing/write_lock.hpp"

namespace quorate {

// Carries out what the scheduler decides.
class WriteStages {
 public:
  virtual ~WriteStages() = default;
  // Returns those that run now, and disposes of the others.
  virtual std::vector<Submission> admit(std::vector<Submission> submissions) = 0;
  // Runs admitted transactions in the open batch, or in a new one.
  virtual void run(std::vector<Submission> submissions) = 0;
  // Proposes an entry that is no batch.
  virtual void propose_other(Submission submission) = 0;
  // Returns false if the open batch has to wait for those in flight.
  virtual bool close_batch() = 0;
};

class WriteScheduler {
 public:
  WriteScheduler(const NodeRuntime& node, const ClusterState& cluster, const NodeHealth& health,
                 const Consensus& consensus, NodeLoop& loop, WriteRouter& router,
                 const MemberChanges& members, const SpaceForWrites& space, EngineDraft& draft,
                 const ReplicaProgress& progress, const OutcomeLookup& outcomes,
                 UndecidedBatches& batches, WriteStages& stages)
      : node_(node),
        cluster_(cluster),
        health_(health),
        loop_(loop),
        router_(router),
        members_(members),
        space_(space),
        draft_(draft),
        progress_(progress),
        outcomes_(outcomes),
        batches_(batches),
        stages_(stages),
        queue_(node.limits()),
        lock_(node.limits()),
        former_holder_(node.limits()),
        forwarders_(node, consensus) {}

  // [any] See WriteRouter::submit().
  void submit(Submission&& submission);
  // [any]
  std::size_t queued() const { return queue_.size(); }
  // [any] Whether a write is queued that cannot wait for a long transaction.
  bool has_queued() const {
    return queue_.has_any([](const Submission& each) { return !each.can_wait; });
  }
  // [any] Whether a change is queued that takes a node out of dual_write.
  bool has_queued_degrade() const;
  // Whether a transaction with this key is queued or has the write lock.
  bool has_key(const std::string& key) const { return lock_.has_key(key) || queue_.has_key(key); }

  // Whether this node may run writes now.
  bool may_prepare() const;
  // Runs queued transactions and closes batches, as far as the node can now.
  void process_queue();
  // Returns nullopt if no write is running, or else the time until which the running ones may keep
  // others waiting.
  std::optional<std::int64_t> busy_until_us() const;
  void on_unreachable(const NodeId& node) { forwarders_.on_unreachable(node); }

  // --- the order within sequences ---

  // Returns true if the transaction is next in its sequence, and notes that it runs.
  bool admit(const Submission& submission) { return order_.admit(submission.place); }
  // The transaction was admitted, but will run later.
  void postpone(const Submission& submission) { order_.postpone(submission.place); }
  // Whether an admitted transaction would now overtake one that is postponed.
  bool is_early(const Submission& submission) const { return order_.is_early(submission.place); }

  // --- transactions that run again ---

  // Puts admitted transactions in front of the queue, in this order.
  void requeue(Submission&& submission);
  void requeue(std::vector<Submission> submissions);
  // Queues a transaction again, and runs nothing until all batches are decided.
  void retry_when_decided(Submission&& submission);
  // Queues a transaction that was stopped behind the others, as it will those that resemble it.
  void retry_as_slow(Submission&& submission, std::int64_t now_us);
  // A transaction of `bytes` that counted as slow has been fast.
  void note_fast(const Transaction& transaction, std::size_t bytes, std::int64_t now_us) {
    slow_.remember(transaction, bytes, 0, now_us);
  }

  // --- batches ---

  // Runs nothing more until the open batch and all in flight are decided.
  void drain() { is_draining_ = true; }
  // Drops the draft with the holder's transaction. Nothing runs until the batches that stay in
  // flight are applied, because it would run without them.
  void drop_draft();
  // Lets the next batch wait for the clients that are about to get their responses.
  void expect_clients_of(const WriteBatch& done, std::int64_t now_us);

  // --- the write lock ---

  const WriteLock& lock() const { return lock_; }
  // Call this with each step that has run. It takes, keeps or frees the lock.
  void note_step(const Transaction& step, const Result<TransactionResult>& result,
                 const NodeId& via) {
    lock_.note(step, result, node_.now_us(), via);
  }
  // See FormerHolder::retries().
  bool retries_replay(const Transaction& step, const Result<TransactionResult>& result) {
    return former_holder_.retries(step, result, node_.now_us());
  }
  // The holder's transaction is no longer in the draft.
  void free_lock() { lock_.end(); }
  // Rolls back a holder whose sender no longer accepts its state.
  void expire_lock(std::int64_t now_us);

  // --- deadlines and the end of leadership ---

  std::vector<Submission> take_expired(std::int64_t now_us) { return queue_.take_expired(now_us); }
  std::vector<Submission> take_all() { return queue_.take_all(); }
  // Frees the lock and forgets all sequences, because admitted transactions are being returned.
  void start_over();

 private:
  void schedule();
  void go_on_at(std::int64_t when_us);
  bool advance(std::int64_t now_us);
  std::int64_t closing_due_us() const;
  bool needs_current_engine() const;
  bool may_run(std::int64_t now_us) const;
  bool overlaps(const Submission& submission) const;
  bool is_draft_free() const;
  bool may_run_step(const Submission& step) const;
  bool run_next(std::int64_t now_us, bool is_due);
  void run_taken(std::vector<Submission> submissions);
  bool serve_holder(std::int64_t now_us);
  bool awaits_former_holder(std::int64_t now_us);
  bool serve_former_holder(std::int64_t now_us);

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  const NodeHealth& health_;
  NodeLoop& loop_;
  WriteRouter& router_;
  const MemberChanges& members_;
  const SpaceForWrites& space_;
  EngineDraft& draft_;
  const ReplicaProgress& progress_;
  const OutcomeLookup& outcomes_;
  UndecidedBatches& batches_;
  WriteStages& stages_;

  // [any]
  CommitQueue queue_;
  // [any]
  SlowTransactions slow_;
  SequenceOrder order_;
  WriteLock lock_;
  FormerHolder former_holder_;
  Forwarders forwarders_;
  // See drain().
  bool is_draining_ = false;
  // [any]
  std::atomic<bool> is_scheduled_ = false;
  // When the next timer fires; 0 if none is set.
  std::int64_t timer_us_ = 0;
  const std::int64_t opened_us_ = node_.now_us();
};

}  // namespace quorate
