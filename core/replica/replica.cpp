#include "core/replica/replica.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kCheckIntervalUs = 1'000'000;

}  // namespace

Replica::Replica(const ReplicaServices& services, ReplicaOptions options, const ReplicaStart& start)
    : node_(services.node),
      health_(services.health),
      engine_(std::move(options.engine)),
      store_(std::move(options.snapshots)),
      memory_(std::move(options.outcomes)),
      deferred_(services.node, services.loop,
                options.may_defer ? dynamic_cast<GroupCommitter*>(engine_.get()) : nullptr,
                services.reserve,
                [this] {
                  progress_.applied_index = progress_.applied.index;
                  reads_.wake();
                }),
      progress_{.deferred = deferred_,
                .applied = start.applied,
                .applied_index = start.applied.index,
                .own_index = start.applied.index,
                .durable = start.log_base},
      held_(services.node, *engine_, deferred_),
      outcomes_(services.node, services.cluster, *engine_, progress_, *memory_, start.outcomes_from,
                start.term),
      verifier_(services.node, services.cluster, services.health, services.router,
                services.listener, *engine_, *engine_, progress_, options.copied_at),
      reads_(services.node, services.accounts, services.health, services.stall_watch, *engine_,
             *engine_, dynamic_cast<SnapshotSource*>(engine_.get()), progress_, verifier_),
      last_copy_(services.node, services.cluster, services.health, *engine_, *engine_,
                 start.fits_log),
      snapshots_(services.node, services.health, services.consensus, services.reserve, *engine_,
                 *store_, progress_, verifier_),
      restore_(services.node, services.cluster, services.router, *engine_, *engine_, *store_, held_,
               outcomes_),
      checkpoints_(services.node, services.health, *engine_, progress_),
      writes_(services, {.draft = *engine_,
                         .engine = *engine_,
                         .progress = progress_,
                         .held = held_,
                         .outcomes = outcomes_,
                         .restore_gate = restore_,
                         .part_bytes = options.part_bytes,
                         .writer_cpu_us = std::move(options.writer_cpu_us)}),
      applier_(services.node, services.cluster, services.health, services.consensus, services.loop,
               services.listener, services.entry_space, *engine_, progress_, held_, outcomes_,
               verifier_, restore_, reads_.copy_before_restore(), checkpoints_, writes_.decider()) {
  if (options.is_altered) verifier_.doubt_copies();
  // A lane reports only when it has a reason, and its last report may say that it has no copy.
  if (options.copied_at != 0) progress_.report_due = true;
}

void Replica::submit_noop() {
  submit({.kind = EntryKind::noop,
          .payload = std::make_shared<const std::string>(),
          .deadline_us = node_.now_us() + to_us(node_.limits().default_timeout),
          .done = [](const Result<WriteReceipt>&) {}});
}

bool Replica::is_idle() const {
  return writes_.is_idle() && applier_.is_idle() && verifier_.is_idle() && snapshots_.is_idle() &&
         reads_.streams() == 0;
}

Result<WriteReceipt> Replica::outcome_of_copies(const WriteCall& call, Term term) const {
  return outcomes_.outcome_of_copies(call, term, writes_.is_in_flight(call.transaction.id));
}

bool Replica::use_last_copy(const Accounts* accounts) {
  const bool is_here = last_copy_.is_here();
  if (is_here) last_copy_.use(accounts);
  return is_here;
}

void Replica::answer_before_applying() {
  writes_.decider().answer_before_applying(progress_.to_apply.back());
}

void Replica::resume_waiting() {
  reads_.wake();
  applier_.prepare_waiting();
}

void Replica::run_writes() {
  writes_.process_queue();
}

void Replica::on_unreachable(const NodeId& node) {
  writes_.on_unreachable(node);
  writes_.decider().check_prepares();
}

void Replica::expire_reads(std::int64_t now_us, bool is_disk_full) {
  reads_.expire(now_us, is_disk_full);
  verifier_.expire(now_us);
}

void Replica::maintain(std::int64_t now_us) {
  verifier_.maintain(now_us);
  restore_.maintain();
}

void Replica::check_database(std::int64_t now_us) {
  if (!health_.is_running() || now_us - checked_database_us_ < kCheckIntervalUs) return;
  checked_database_us_ = now_us;
  if (auto healthy = engine_->check_health(); !healthy) health_.go_down(healthy.error());
}

void Replica::expire_writes(std::int64_t now_us) {
  writes_.expire(now_us);
  const Timing& timing = node_.timing();
  const std::int64_t patience = 2 * (to_us(timing.prepare_timeout) + to_us(timing.commit_wait));
  if (held_ && !held_->is_in_log && !writes_.decider().is_deciding() &&
      now_us - held_->since_us > patience)
    held_.release();
}

void Replica::stop(const Error& why) {
  engine_->interrupt_readers();
  reads_.end_streams(why);
}

void Replica::abandon_writes() {
  held_.release();
  progress_.to_apply.clear();
  writes_.decider().on_leadership_lost();
  writes_.decider().fail_deciding("failed");
}

std::vector<Submission> Replica::close_writes() {
  std::vector<Submission> untouched = writes_.take_untouched();
  writes_.decider().fail_deciding("stopped");
  return untouched;
}

void Replica::close_reads(const Error& why) {
  reads_.fail_all();
  verifier_.fail_all(why);
}

}  // namespace quorate
