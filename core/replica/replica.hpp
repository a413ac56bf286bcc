// Holds one database on one node: its engine, its writes and their outcomes, its reads and its
// checks. It reaches its node only through ReplicaServices, and has no loop of its own: its lane
// calls it with entries, messages and the time.
//
// Threads: members marked [any] may be called from any thread and return immediately, the others
// only on the writer thread. Most of those may take the lane down.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/replica/last_copy.hpp"
#include "core/replica/log_applier.hpp"
#include "core/replica/read_service.hpp"
#include "core/replica/replica_opening.hpp"
#include "core/replica/snapshot_transfer.hpp"
#include "core/services/replica_services.hpp"
#include "core/writing/write_pipeline.hpp"

namespace quorate {

class Replica {
 public:
  Replica(const ReplicaServices& services, ReplicaOptions options, const ReplicaStart& start);

  // --- state ---

  // [any] See ReplicaProgress::applied_index.
  Index applied_index() const { return progress_.applied_index; }
  // [any] See ReplicaProgress::own_index.
  Index own_index() const { return progress_.own_index; }
  // Up to this index, the database survives a power failure without the log.
  Index durable() const { return progress_.durable; }
  // The last entry that has changed the engine.
  Index stored_index() const { return engine_->get_version().index; }
  std::uint64_t size_bytes() const {
    return deferred_.empty() ? engine_->size_bytes() : deferred_.database_bytes();
  }
  // See LogApplier::unfinished_from().
  std::optional<Index> unfinished_from() const { return applier_.unfinished_from(); }
  // Whether no write is queued or undecided. The write lock may be held.
  bool has_no_writes() const { return writes_.is_idle(); }
  // Whether closing it would end nothing, other than the transaction that has the write lock.
  bool is_idle() const;
  Digest digest() const { return engine_->get_digest(); }
  // See AppliedReport::doubt.
  std::uint64_t doubt() const { return verifier_.doubt(); }
  // Whether the next progress report to the leader must not be delayed.
  bool is_report_due() const { return progress_.report_due; }
  void note_reported() { progress_.report_due = false; }
  // [any] See SnapshotTransfer::is_fetching().
  bool fetches_snapshot() const { return snapshots_.is_fetching(); }

  // --- requests ---

  // [any] See WriteRouter::submit().
  void submit(Submission&& submission) { writes_.submit(std::move(submission)); }
  // [any] Has an entry proposed that changes nothing. Nobody hears whether that succeeds.
  void submit_noop();
  // [any]
  std::size_t queued_writes() const { return writes_.queued(); }
  // [any] Only for its members marked [any].
  ReadService& reads() { return reads_; }
  // [any]
  std::size_t streams() const { return reads_.streams(); }
  // [any]
  bool keeps_moments() const { return reads_.keeps_moments(); }
  // [any] See ReplicaVerifier::verify().
  void verify(std::int64_t deadline_us, ReplicaVerifier::Done done, bool can_wait = false) {
    verifier_.verify(deadline_us, std::move(done), can_wait);
  }
  Result<CallResponse> state_of_key(const std::string& key) const {
    return writes_.state_of_key(key);
  }
  // See OutcomeLookup::outcome_of_copies().
  Result<WriteReceipt> outcome_of_copies(const WriteCall& call, Term term) const;

  // --- the log ---

  // Takes committed entries, in log order.
  void take_committed(Entry entry) { progress_.to_apply.push_back(std::move(entry)); }
  // Notes that the log has no further entries of this database up to this position.
  void pass(Position position) { progress_.passed = position; }
  bool has_entries() const { return !progress_.to_apply.empty(); }
  // Responds to the clients of the last entry taken, if they need not wait until it is applied.
  void answer_before_applying();
  // Applies as many as possible now. Returns false if the lane has gone down.
  bool apply_decided() { return applier_.apply_decided(); }
  // Writes the deferred batches now. If that fails, the next apply_decided() deals with it.
  void write_deferred() { std::ignore = deferred_.write(); }
  // [any] Has them written soon.
  void hurry_deferred() { deferred_.note_read(); }
  // Resumes the reads and prepare requests that have waited for what is applied by now.
  void resume_waiting();
  // Runs queued transactions and closes batches, as far as possible now.
  void run_writes();
  // See WriteScheduler::busy_until_us().
  std::optional<std::int64_t> busy_until_us() const { return writes_.busy_until_us(); }

  // --- disk space; see Checkpoints ---

  bool is_checkpoint_due() const { return checkpoints_.is_due(); }
  void checkpoint(bool is_forced) { checkpoints_.make(is_forced); }
  std::optional<Index> flush() { return checkpoints_.flush(); }
  // See SnapshotTransfer::log_needed_from().
  std::optional<Index> log_needed_from() const { return snapshots_.log_needed_from(); }
  // See EngineReplica::free_space().
  Result<void> free_space() { return engine_->free_space(); }
  void refuse_queued(const Error& error) { writes_.refuse_queued(error); }

  // --- other nodes ---

  void handle(const NodeId& from, PrepareRequest& request) { applier_.handle(from, request); }
  void handle(const NodeId&, ReleaseBatch& release) { applier_.handle(release); }
  void handle(const NodeId& from, PrepareReply& reply) { writes_.decider().handle(from, reply); }
  void handle(const NodeId& from, RepairContent& order) { verifier_.handle(from, order); }
  void handle(const NodeId& from, ContentReport& report) { verifier_.handle(from, report); }
  void handle(const NodeId& from, SnapshotRequest& request) { snapshots_.handle(from, request); }
  void handle(const NodeId& from, SnapshotChunk& chunk) { snapshots_.handle(from, chunk); }
  // See SnapshotTransfer for these three.
  void fetch_snapshot(const NodeId& source, Index at_least, bool is_beyond_log) {
    snapshots_.fetch(source, at_least, is_beyond_log);
  }
  Index received_index() const { return snapshots_.received_index(); }
  bool has_begun_snapshot() { return snapshots_.has_begun_one(); }
  // Returns false if another node may have a better copy, see LastCopy.
  bool use_last_copy(const Accounts* accounts);
  // See LastCopy::refusal().
  const std::string& refusal_of_last_copy() const { return last_copy_.refusal(); }
  // [any] See ReplicaVerifier::is_disputed().
  bool is_disputed() const { return verifier_.is_disputed(); }
  void doubt_copies() { verifier_.doubt_copies(); }
  void on_come_up(const NodeId& node) { writes_.decider().on_report(node); }
  void on_unreachable(const NodeId& node);

  // --- leadership ---

  // Records the commit index of the current leader.
  void hear_leader(Index commit) { verifier_.hear_leader(commit); }
  // Resets leader-only state.
  void on_leadership_change() { verifier_.on_leadership_change(); }
  // See BatchDecider::on_leadership_lost().
  void on_leadership_lost() { writes_.decider().on_leadership_lost(); }
  // [consensus thread] See CulpritWatch::check().
  bool check_culprit(bool is_stalled) { return writes_.culprits().check(is_stalled); }

  // --- periodic work, in the order of the lane's sweep ---

  void expire_queued(std::int64_t now_us) { writes_.expire_queued(now_us); }
  // Comparisons count as reads.
  void expire_reads(std::int64_t now_us, bool is_disk_full);
  void maintain_snapshots() { snapshots_.maintain(); }
  // Compares the replicas when that is due, and discards an abandoned restore.
  void maintain(std::int64_t now_us);
  // See WritePipeline::maintain().
  void maintain_engine() { writes_.maintain(); }
  // Notices when the database was replaced, deleted or changed by another program.
  void check_database(std::int64_t now_us);
  void expire_writes(std::int64_t now_us);

  // --- the end ---

  // [any] Interrupts all reads, and ends all streams.
  void stop(const Error& why);
  // The lane has gone down: drops what is not applied, and returns or fails every write.
  void abandon_writes();
  // See EngineReplica::put_back_files_on_close().
  void put_back_files_on_close() { engine_->put_back_files_on_close(); }
  // Once the executors have stopped: fails the writes in flight, and returns those that can be
  // retried on another node.
  std::vector<Submission> close_writes();
  // Once the executors have stopped: fails the reads and comparisons that wait.
  void close_reads(const Error& why);

 private:
  const NodeRuntime& node_;
  NodeHealth& health_;
  const std::unique_ptr<ReplicatedEngine> engine_;
  const std::unique_ptr<SnapshotStore> store_;
  const std::shared_ptr<OutcomeMemory> memory_;
  DeferredBatches deferred_;
  ReplicaProgress progress_;
  BatchHolder held_;

  OutcomeLookup outcomes_;
  ReplicaVerifier verifier_;
  ReadService reads_;
  LastCopy last_copy_;
  SnapshotTransfer snapshots_;
  ReplicaRestore restore_;
  Checkpoints checkpoints_;
  WritePipeline writes_;
  LogApplier applier_;

  std::int64_t checked_database_us_ = 0;
};

}  // namespace quorate
