#include "core/writing/write_scheduler.hpp"

#include <algorithm>
#include <limits>
#include <ranges>
#include <utility>

#include "core/writing/maintenance.hpp"
#include "core/writing/step_overlap.hpp"

namespace quorate {
namespace {

// A batch costs every node much more than a transaction does. So unless it is full, it follows one
// that is in flight only after this long, which is about a commit between nodes next to each other.
// Where a commit takes longer, the nodes would mostly wait.
constexpr std::int64_t kFollowUs = 1'000;
// How long the released batch gathers while more wait for the write lock than are in it. Each entry
// that is saved shortens their wait.
constexpr std::int64_t kGatherUs = 8'000;

std::vector<Submission> alone(Submission&& submission) {
  std::vector<Submission> one;
  one.push_back(std::move(submission));
  return one;
}

}  // namespace

void WriteScheduler::submit(Submission&& submission) {
  if (!cluster_.leads) return return_to_sender(router_, std::move(submission));
  if (submission.transaction.is_series && !draft_.runs_series())
    return submission.done(fail(ErrorCode::not_supported, "The engine cannot run a series."));
  if (!node_.keeps(Rule::keep_sequences_in_order)) submission.place.follows = 0;
  if (!node_.keeps(Rule::compare_answers)) {
    for (Statement& statement : submission.transaction.statements) statement.repetition.reset();
    LockStep& lock = submission.transaction.lock;
    if (is_continuation(submission.transaction)) lock = LockStep::opening(lock.id);
  }
  const std::int64_t now = node_.now_us();
  // Within a sequence, a wrong guess would make every transaction run alone.
  const Transaction& transaction = submission.transaction;
  const bool may_go_behind =
      submission.kind == EntryKind::batch && submission.place.follows == 0 && !is_step(transaction);
  // An undo reads the stored history, which lacks the transactions that are not applied yet.
  submission.runs_alone |=
      is_step(transaction) || is_undo(transaction) || is_maintenance(transaction);
  if (may_go_behind && submission.next_run_limit_us == 0) {
    submission.next_run_limit_us = slow_.next_run_limit_us(transaction, submission.bytes, now);
  }
  submission.arrived_us = now;
  if (!queue_.push(submission)) {
    return submission.done(
        fail(ErrorCode::overloaded, "Too many writes are waiting. Retry shortly."));
  }
  // If the queue is still waiting for more, process_queue() has already set a timer.
  if (queue_.gathers_until(now)) return;
  schedule();
}

std::optional<std::int64_t> WriteScheduler::busy_until_us() const {
  if (!lock_.is_held() && batches_.empty()) return std::nullopt;
  return lock_.held_until_us();
}

bool WriteScheduler::has_queued_degrade() const {
  return queue_.has_any(
      [](const Submission& each) { return each.change && each.change->member.out; });
}

bool WriteScheduler::may_prepare() const {
  if (!health_.is_running() || node_.is_stopped() || !cluster_.leads || !progress_.to_apply.empty())
    return false;
  if (space_.writes_wait() || progress_.deferred.has_failed()) return false;
  // A new leader first applies everything that was committed before its term. That is done once its
  // own first entry is applied.
  return progress_.applied.index >= cluster_.leadership.term_start ||
         !node_.keeps(Rule::apply_before_preparing);
}

void WriteScheduler::schedule() {
  if (is_scheduled_.exchange(true)) return;
  node_.writer().post([this] {
    is_scheduled_ = false;
    loop_.advance();
  });
}

// A size limit is checked against what the engine has, and a new draft begins with that.
bool WriteScheduler::needs_current_engine() const {
  const DeferredBatches& deferred = progress_.deferred;
  if (deferred.affects_size_limit() && space_.has_size_limit()) return true;
  return (deferred.has_foreign() || (is_draining_ && batches_.empty())) &&
         node_.keeps(Rule::draft_has_deferred);
}

void WriteScheduler::process_queue() {
  while (may_prepare()) {
    if (needs_current_engine() && !progress_.deferred.write()) break;
    if (batches_.empty()) is_draining_ = false;
    const std::int64_t now = node_.now_us();
    // A database may be opened long after the election.
    const std::int64_t elected_us = cluster_.leadership_since_us;
    former_holder_.note_term(cluster_.leadership.term, opened_us_ <= elected_us ? now : elected_us);
    if (const auto until = queue_.gathers_until(now)) return go_on_at(*until);
    if (!advance(now)) break;
  }
  // These submissions were queued while leadership moved to another node.
  if (!cluster_.leads && !node_.is_stopped() && !queue_.empty())
    router_.give_back(queue_.take_all());
}

// If the timer fires too early, process_queue() sets the next one.
void WriteScheduler::go_on_at(std::int64_t when_us) {
  if (timer_us_ != 0 && timer_us_ <= when_us) return;
  timer_us_ = when_us;
  node_.writer().post_at(when_us, [this, when_us] {
    if (timer_us_ != when_us) return;
    timer_us_ = 0;
    loop_.advance();
  });
}

// Returns when the next batch may follow those in flight.
std::int64_t WriteScheduler::closing_due_us() const {
  const auto& open = batches_.open;
  if (open && open->is_released && queue_.size() > open->size() + 1)
    return open->opened_us + kGatherUs;
  return batches_.in_flight.empty() ? 0 : batches_.in_flight.back().closed_us + kFollowUs;
}

// Runs what is queued, and closes the open batch if it is complete. Returns false if there was
// nothing to do.
bool WriteScheduler::advance(std::int64_t now_us) {
  const bool has_run = lock_.is_held()
                           ? serve_holder(now_us)
                           : may_run(now_us) && run_next(now_us, now_us >= closing_due_us());
  const std::int64_t due_us = closing_due_us();
  const bool is_due = now_us >= due_us;
  if (const auto& open = batches_.open) {
    const bool is_complete = open->is_full || open->submissions.empty() || is_draining_ ||
                             space_.takes_one_at_a_time() ||
                             (is_due && !(has_run && queue_.expects_more(node_.now_us())));
    if (is_complete && stages_.close_batch()) return true;
  }
  if (!is_due && (batches_.open || (!queue_.empty() && !lock_.is_held()))) go_on_at(due_us);
  return has_run;
}

bool WriteScheduler::may_run(std::int64_t now_us) const {
  if (is_draining_) return false;
  const auto& open = batches_.open;
  if (open && !open->is_released) return !open->is_full && !queue_.empty();
  return batches_.empty() ||
         (!space_.takes_one_at_a_time() && !space_.is_low() && !queue_.has_slow_due(now_us));
}

bool WriteScheduler::overlaps(const Submission& submission) const {
  return may_overlap(submission.transaction, cluster_.mode, node_.limits());
}

// Whether all that is open in the draft is the holder's.
bool WriteScheduler::is_draft_free() const {
  return batches_.empty() || (!is_draining_ && (!batches_.open || batches_.open->is_released));
}

bool WriteScheduler::may_run_step(const Submission& step) const {
  if (batches_.empty()) return true;
  const bool commits = !is_only_tried(step.transaction) && !releases_lock(step.transaction);
  return is_draft_free() && overlaps(step) && !(commits && batches_.open && batches_.open->is_full);
}

// Returns false if nothing in the queue can run now.
bool WriteScheduler::run_next(std::int64_t now_us, bool is_due) {
  auto& open = batches_.open;
  if (members_.holds_writes()) {
    if (open) open->is_full = true;
    return false;
  }
  if (awaits_former_holder(now_us)) return serve_former_holder(now_us);
  if (!batches_.empty()) {
    if (auto step = queue_.take_next_if([this](auto& each) { return may_run_step(each); })) {
      run_taken(alone(std::move(*step)));
      return true;
    }
  }
  if (open && open->is_released) {
    open->is_full |= !queue_.empty();
    return false;
  }
  if (!is_due && queue_.size() < node_.limits().batch_part_transactions) return false;
  std::optional<CommitQueue::GatheringBatch> begun;
  if (open) {
    begun = {.mode = open->mode, .transactions = open->size(), .bytes = open->bytes};
  } else if (!batches_.in_flight.empty()) {
    begun = {.mode = ConsistencyMode::quorum};
  }
  // While space is short, no transaction may fail because of what another one needs.
  std::vector<Submission> submissions = queue_.take_batch(
      cluster_.mode, begun, space_.takes_one_at_a_time() ? 1 : node_.limits().batch_transactions,
      now_us);
  if (submissions.empty()) {
    if (open) open->is_full = true;
    return false;
  }
  run_taken(std::move(submissions));
  return true;
}

void WriteScheduler::run_taken(std::vector<Submission> submissions) {
  const Submission& first = submissions.front();
  const bool takes_lock = is_step(first.transaction) && is_only_tried(first.transaction);
  if (takes_lock && forwarders_.is_gone(first.via, first.arrived_us)) {
    // Everybody would wait for a next step that never comes. A sender that is alive retries.
    router_.give_back(std::move(submissions));
  } else if (first.kind == EntryKind::batch) {
    stages_.run(stages_.admit(std::move(submissions)));
  } else {
    stages_.propose_other(std::move(submissions.front()));
  }
}

// Runs the holder's next step, or frees the lock if others have waited long enough. Returns false
// if they must wait longer.
bool WriteScheduler::serve_holder(std::int64_t now_us) {
  // A mount may keep the lock beyond its commit.
  if (!is_draft_free() || (!batches_.empty() && !draft_.has_open_turn())) return false;
  const bool must_yield = lock_.is_overdue(now_us) && queue_.has_any([&](const Submission& each) {
    return !lock_.is_holder(each.transaction);
  });
  bool must_wait = false;
  std::optional<Submission> next = queue_.take_first([&](const Submission& each) {
    const Transaction& step = each.transaction;
    const bool is_its_own = lock_.is_holder(step) && !(must_yield && is_only_tried(step));
    if (must_wait || !(is_its_own || releases_lock(step))) return false;
    const bool may_run_now = may_run_step(each);
    must_wait = is_its_own && !may_run_now;
    return may_run_now;
  });
  if (next) {
    stages_.run(stages_.admit(alone(std::move(*next))));
    return true;
  }
  if (must_wait && batches_.open) batches_.open->is_full = true;
  if (must_wait || queue_.empty()) return false;
  if (now_us < lock_.held_until_us()) {
    go_on_at(lock_.held_until_us());
    return false;
  }
  draft_.discard_batch();
  // The silence of a node is not held against its clients' user, whom healthy clients may share.
  if (forwarders_.is_gone(lock_.via(), lock_.last_step_us())) {
    lock_.end();
  } else if (lock_.set_aside(now_us)) {
    queue_.move_back(
        [&](const Submission& each) { return lock_.is_of_silent_user(each.transaction); });
  }
  return true;
}

bool WriteScheduler::awaits_former_holder(std::int64_t now_us) {
  if (now_us < former_holder_.awaited_until_us()) {
    return former_holder_.knows_any() || outcomes_.is_write_lock_in_use() ||
           queue_.has_any([](const Submission& each) { return is_step(each.transaction); });
  }
  if (!former_holder_.knows_any()) return false;
  const bool is_queued = queue_.has_any([&](const Submission& each) {
    return former_holder_.goes_first(each.transaction, overlaps(each), now_us);
  });
  if (!is_queued) former_holder_.forget_all();
  return is_queued;
}

// Returns false if its step has not come yet, or has to wait for other batches.
bool WriteScheduler::serve_former_holder(std::int64_t now_us) {
  if (now_us < former_holder_.awaited_until_us()) go_on_at(former_holder_.awaited_until_us());
  std::optional<Submission> next = queue_.take_first([&](const Submission& each) {
    return former_holder_.goes_first(each.transaction, overlaps(each), now_us) &&
           may_run_step(each);
  });
  if (!next) {
    if (batches_.open) batches_.open->is_full = true;
    return false;
  }
  std::vector<Submission> admitted = stages_.admit(alone(std::move(*next)));
  for (const Submission& each : admitted)
    former_holder_.note(each.transaction, overlaps(each), now_us);
  stages_.run(std::move(admitted));
  return true;
}

// A slow transaction of the same sequence may be waiting behind this one, and run first.
void WriteScheduler::requeue(Submission&& submission) {
  order_.postpone(submission.place);
  queue_.put_in_front(std::move(submission));
}

void WriteScheduler::requeue(std::vector<Submission> submissions) {
  for (Submission& submission : std::views::reverse(submissions)) requeue(std::move(submission));
}

void WriteScheduler::retry_when_decided(Submission&& submission) {
  queue_.put_back(std::move(submission));
  is_draining_ = true;
}

void WriteScheduler::retry_as_slow(Submission&& submission, std::int64_t now_us) {
  slow_.remember(submission.transaction, submission.bytes, submission.next_run_limit_us, now_us);
  queue_.put_back(std::move(submission));
}

// A transaction that misses a batch has to wait for about two batches until the next one is
// committed. So that is also how long a batch may wait for it.
void WriteScheduler::expect_clients_of(const WriteBatch& done, std::int64_t now_us) {
  // Steps run one at a time.
  if (done.is_released || lock_.is_held()) return;
  queue_.expect(done.size(),
                now_us + std::min(2 * (now_us - done.begun_us), to_us(node_.timing().gather)),
                batches_.open ? batches_.open->size() : 0);
}

void WriteScheduler::drop_draft() {
  if (draft_.has_open_turn()) lock_.end();
  node_.keeps(Rule::drop_draft_with_batch) ? draft_.drop_draft() : draft_.discard_batch();
  is_draining_ = node_.keeps(Rule::drain_after_dropping);
}

void WriteScheduler::expire_lock(std::int64_t now_us) {
  if (!lock_.is_expired(now_us) || !is_draft_free()) return;
  draft_.discard_batch();
  lock_.end();
}

void WriteScheduler::start_over() {
  order_.clear();
  lock_.end();
}

}  // namespace quorate
