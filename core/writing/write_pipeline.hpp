// Connects the leader's side of one database's writes. WriteScheduler moves transactions from its
// queue through WriteAdmission, BatchRunner and BatchDecider to WriteResponder.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the writer thread.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/services/replica_services.hpp"
#include "core/writing/batch_decider.hpp"
#include "core/writing/batch_runner.hpp"
#include "core/writing/control_entries.hpp"
#include "core/writing/write_admission.hpp"
#include "core/writing/write_scheduler.hpp"

namespace quorate {

class WritePipeline final : private WriteStages {
 public:
  // What it uses of its replica.
  struct Options {
    EngineDraft& draft;
    const EngineReplica& engine;
    ReplicaProgress& progress;
    BatchHolder& held;
    OutcomeLookup& outcomes;
    const RestoreGate& restore_gate;
    // Size of the changes that one log entry holds, approximately.
    std::size_t part_bytes = 0;
    // Tests only. Stands for the CPU time of the writer thread.
    std::function<std::int64_t()> writer_cpu_us;
  };

  WritePipeline(const ReplicaServices& services, const Options& options);

  // [any] See WriteRouter::submit().
  void submit(Submission&& submission) { scheduler_.submit(std::move(submission)); }
  // [any]
  std::size_t queued() const { return scheduler_.queued(); }
  // Runs queued transactions and closes batches, as far as the node can now.
  void process_queue() { scheduler_.process_queue(); }
  // As leader: submits an empty transaction if the engine needs a batch. One that fails is not
  // repeated in the same term.
  void maintain();
  // See WriteScheduler::busy_until_us().
  std::optional<std::int64_t> busy_until_us() const { return scheduler_.busy_until_us(); }

  // Whether no write is queued or undecided. The write lock may be held.
  bool is_idle() const { return batches_.empty() && scheduler_.queued() == 0; }
  BatchDecider& decider() { return decider_; }
  // [any]
  CulpritWatch& culprits() { return culprits_; }
  void on_unreachable(const NodeId& node) { scheduler_.on_unreachable(node); }

  Result<CallResponse> state_of_key(const std::string& key) const {
    return responder_.state_of_key(key);
  }
  bool is_in_flight(const std::string& transaction_id) const {
    return batches_.has_run(transaction_id);
  }

  // --- deadlines and shutdown ---

  void expire_queued(std::int64_t now_us);
  void expire(std::int64_t now_us);
  void refuse_queued(const Error& error);
  // Removes and returns what can be retried on another node.
  std::vector<Submission> take_untouched();

 private:
  std::vector<Submission> admit(std::vector<Submission> submissions) override {
    return admission_.admit(std::move(submissions));
  }
  void run(std::vector<Submission> submissions) override { runner_.run(std::move(submissions)); }
  void propose_other(Submission submission) override;
  bool close_batch() override;

  const NodeRuntime& node_;
  const ClusterState& cluster_;
  const EngineDraft& draft_;

  UndecidedBatches batches_;
  WriteScheduler scheduler_;
  WriteResponder responder_;
  WriteAdmission admission_;
  CulpritWatch culprits_;
  WriteLimits limits_;
  BatchRunner runner_;
  BatchDecider decider_;
  ControlEntries control_;

  // The term in which a batch that the engine has asked for is under way, or has failed. Its
  // callback may outlive the pipeline.
  const std::shared_ptr<std::atomic<Term>> maintained_term_ =
      std::make_shared<std::atomic<Term>>(0);
};

}  // namespace quorate
