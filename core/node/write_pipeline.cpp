#include "core/node/write_pipeline.hpp"

#include <algorithm>
#include <cassert>
#include <limits>
#include <utility>

#include "core/data/maintenance.hpp"

namespace quorate {
namespace {

// A batch costs every node much more than a transaction does. So unless it is full, it follows one
// that is in flight only after this long, which is about a commit between nodes next to each other.
// Where a commit takes longer, the nodes would mostly wait.
constexpr std::int64_t kFollowUs = 1'000;

}  // namespace

void WritePipeline::submit(Submission&& submission) {
  if (!node_.leads) return return_to_sender(node_, std::move(submission));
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
    submission.next_run_limit_us = runner_.next_run_limit_us(submission, now);
  }
  submission.arrived_us = now;
  if (!pending_.queue.push(submission)) {
    return submission.done(
        fail(ErrorCode::overloaded, "Too many writes are waiting. Retry shortly."));
  }
  // If the queue is still waiting for more, process_queue() has already set a timer.
  if (pending_.queue.gathers_until(now)) return;
  schedule();
}

void WritePipeline::maintain() {
  // A restore from a backup compares its digest, which any batch would change.
  if (node_.options.keeps_format) return;
  const Term term = node_.leadership.term;
  if (term == *maintained_term_ || !may_prepare() || !node_.options.engine->needs_batch()) return;
  *maintained_term_ = term;
  submit({.transaction = {.id = "maintenance-" + std::to_string(term)},
          .deadline_us = std::numeric_limits<std::int64_t>::max() / 2,
          .done = [maintained = maintained_term_](const Result<WriteReceipt>& receipt) {
            if (receipt) *maintained = 0;
          }});
}

std::optional<std::int64_t> WritePipeline::busy_until_us() const {
  if (!pending_.turns.is_held() && !pending_.open && pending_.in_flight.empty())
    return std::nullopt;
  return pending_.turns.held_until_us();
}

bool WritePipeline::may_prepare() const {
  if (!node_.is_running() || node_.stopped || !node_.leads || !node_.to_apply.empty()) return false;
  if (space_.writes_wait()) return false;
  // A new leader first applies everything that was committed before its term. That is done once its
  // own first entry is applied.
  return node_.applied.index >= node_.leadership.term_start ||
         !node_.keeps(Rule::apply_before_preparing);
}

void WritePipeline::schedule() {
  if (is_scheduled_.exchange(true)) return;
  node_.options.writer.post([this] {
    is_scheduled_ = false;
    node_.actions.turn();
  });
}

void WritePipeline::process_queue() {
  while (may_prepare()) {
    if (!pending_.open && pending_.in_flight.empty()) pending_.is_draining = false;
    const std::int64_t now = node_.now_us();
    former_holder_.note_term(node_.leadership.term, now);
    if (const auto until = pending_.queue.gathers_until(now)) return go_on_at(*until);
    if (!advance(now)) break;
  }
  // These submissions were queued while leadership moved to another node.
  if (!node_.leads && !node_.stopped && !pending_.queue.empty())
    node_.options.observer.on_returned(pending_.queue.take_all());
}

// If the timer fires too early, process_queue() sets the next one.
void WritePipeline::go_on_at(std::int64_t when_us) {
  if (timer_us_ != 0 && timer_us_ <= when_us) return;
  timer_us_ = when_us;
  node_.options.writer.post_at(when_us, [this, when_us] {
    if (timer_us_ != when_us) return;
    timer_us_ = 0;
    node_.actions.turn();
  });
}

// Runs what is queued, and closes the open batch if it is complete. Returns false if there was
// nothing to do.
bool WritePipeline::advance(std::int64_t now_us) {
  const std::int64_t due_us =
      pending_.in_flight.empty() ? 0 : pending_.in_flight.back().closed_us + kFollowUs;
  const bool is_due = now_us >= due_us;
  const bool is_worth_a_run =
      is_due || pending_.queue.size() >= node_.options.limits.batch_part_transactions;
  const bool has_run = is_worth_a_run && may_run(now_us) && run_next(now_us);
  if (const auto& open = pending_.open) {
    const bool is_complete = open->is_full || open->submissions.empty() || pending_.is_draining ||
                             space_.takes_one_at_a_time() ||
                             (is_due && !(has_run && pending_.queue.expects_more(node_.now_us())));
    if (is_complete && close_batch()) return true;
  }
  if (!is_due && (pending_.open || !pending_.queue.empty())) go_on_at(due_us);
  return has_run;
}

bool WritePipeline::may_run(std::int64_t now_us) const {
  if (pending_.is_draining) return false;
  if (pending_.open) return !pending_.open->is_full && !pending_.queue.empty();
  return pending_.in_flight.empty() || (!space_.takes_one_at_a_time() && !space_.is_low() &&
                                        !pending_.queue.has_slow_due(now_us));
}

// Returns false if nothing in the queue can run now.
bool WritePipeline::run_next(std::int64_t now_us) {
  auto& open = pending_.open;
  if (pending_.turns.is_held()) return serve_turn(now_us);
  if (transfer_.holds_writes()) {
    if (open) open->is_full = true;
    return false;
  }
  if (now_us < former_holder_.awaited_until_us() &&
      (outcomes_.are_turns_in_use() ||
       pending_.queue.has_any([](const Submission& each) { return is_step(each.transaction); })))
    return serve_former_holder(now_us);
  std::optional<CommitQueue::GatheringBatch> begun;
  if (open) {
    begun = {.mode = open->mode, .transactions = open->size(), .bytes = open->bytes};
  } else if (!pending_.in_flight.empty()) {
    begun = {.mode = ConsistencyMode::quorum};
  }
  // While space is short, no transaction may fail because of what another one needs.
  std::vector<Submission> submissions = pending_.queue.take_batch(
      node_.mode, begun, space_.takes_one_at_a_time() ? 1 : node_.options.limits.batch_transactions,
      now_us);
  if (submissions.empty()) {
    if (open) open->is_full = true;
    return false;
  }
  const Submission& first = submissions.front();
  const bool opens_turn = is_step(first.transaction) && is_only_tried(first.transaction);
  if (opens_turn && forwarders_.is_gone(first.via, first.arrived_us)) {
    // Everybody would wait for a next step that never comes. A sender that is alive retries.
    node_.options.observer.on_returned(std::move(submissions));
  } else if (first.kind == EntryKind::batch) {
    runner_.run(admission_.admit(std::move(submissions)));
  } else {
    propose_other(std::move(submissions.front()));
  }
  return true;
}

// Runs the holder's next step, or ends its turn if others have waited long enough. Returns false if
// they must wait longer.
bool WritePipeline::serve_turn(std::int64_t now_us) {
  Turns& turns = pending_.turns;
  CommitQueue& queue = pending_.queue;
  const bool must_yield = turns.is_overdue(now_us) && queue.has_any([&](const Submission& each) {
    return !turns.is_holder(each.transaction);
  });
  std::optional<Submission> next = queue.take_first([&](const Submission& each) {
    const Transaction& step = each.transaction;
    return releases_lock(step) || (turns.is_holder(step) && !(must_yield && is_only_tried(step)));
  });
  if (next) {
    std::vector<Submission> alone;
    alone.push_back(std::move(*next));
    runner_.run(admission_.admit(std::move(alone)));
    return true;
  }
  if (queue.empty()) return false;
  if (now_us < turns.held_until_us()) {
    go_on_at(turns.held_until_us());
    return false;
  }
  node_.options.engine->discard_batch();
  // The silence of a node is not held against its clients' user, whom healthy clients may share.
  if (forwarders_.is_gone(turns.via(), turns.last_step_us())) {
    turns.end();
  } else if (turns.set_aside(now_us)) {
    queue.move_back(
        [&](const Submission& each) { return turns.is_of_silent_user(each.transaction); });
  }
  return true;
}

// Returns false if its step has not come yet, or has to wait for other batches.
bool WritePipeline::serve_former_holder(std::int64_t now_us) {
  go_on_at(former_holder_.awaited_until_us());
  if (pending_.open) pending_.open->is_full = true;
  if (pending_.open || !pending_.in_flight.empty()) return false;
  std::optional<Submission> next = pending_.queue.take_first(
      [this](const Submission& each) { return former_holder_.may_have_sent(each.transaction); });
  if (!next) return false;
  std::vector<Submission> alone;
  alone.push_back(std::move(*next));
  alone = admission_.admit(std::move(alone));
  if (!alone.empty()) former_holder_.note(alone.front().transaction, now_us);
  runner_.run(std::move(alone));
  return true;
}

// Returns false if the open batch has to wait for those in flight.
bool WritePipeline::close_batch() {
  if (!pending_.open->submissions.empty()) {
    if (!decider_.has_room()) return false;
    decider_.decide(*std::exchange(pending_.open, std::nullopt));
    return true;
  }
  if (!pending_.in_flight.empty() && !pending_.open->refused.empty() &&
      node_.keeps(Rule::refuse_after_earlier_batches))
    return false;
  runner_.end_without_changes();
  return true;
}

void WritePipeline::propose_other(Submission submission) {
  assert(!pending_.open && pending_.in_flight.empty());
  WriteBatch next{
      .kind = submission.kind, .term = node_.leadership.term, .begun_us = node_.now_us()};
  next.payload = submission.payload;
  if (next.kind == EntryKind::membership) {
    auto membership = members_.changed(node_.membership, *submission.change);
    if (!membership) return confirm(std::move(submission), fail(membership));
    if (*membership == node_.membership) {
      return confirm(std::move(submission),
                     WriteReceipt{.index = node_.applied.index, .term = node_.applied.term});
    }
    next.payload = std::make_shared<const std::string>(to_text(*membership));
  }
  if (next.kind == EntryKind::accounts) {
    const bool needs_whole = node_.options.engine->format() == ContentFormat::rows;
    auto entry = accounts_entry(*node_.accounts(), *next.payload, needs_whole);
    if (!entry) return confirm(std::move(submission), fail(entry));
    next.payload = std::make_shared<const std::string>(std::move(*entry));
  }
  if (next.kind == EntryKind::restore) {
    const RestoreRecord& record = *submission.restore;
    if (auto outcome = restore_.outcome_of(record))
      return confirm(std::move(submission), std::move(*outcome));
    const std::size_t bytes = record.bytes.size();
    if (bytes != 0 && (space_.is_full() || !space_.has_room_for(node_.mode, bytes)))
      return submission.done(fail(space_.no_room(node_.mode)));
    next.payload =
        std::make_shared<const std::string>(encode(record, node_.options.writer.wall_clock_us()));
  }
  next.submissions.push_back(std::move(submission));
  decider_.decide(std::move(next));
}

void WritePipeline::expire_queued(std::int64_t now_us) {
  const Error late{.code = ErrorCode::deadline_exceeded,
                   .message = "The deadline passed before the transaction started."};
  for (Submission& submission : pending_.queue.take_expired(now_us))
    responder_.refuse(submission, late);
}

void WritePipeline::refuse_queued(const Error& error) {
  for (Submission& submission : pending_.queue.take_all()) responder_.refuse(submission, error);
}

void WritePipeline::expire(std::int64_t now_us) {
  responder_.expire(now_us);
  runner_.expire(now_us);
  if (pending_.turns.is_expired(now_us)) {
    node_.options.engine->discard_batch();
    pending_.turns.end();
  }
  expire_queued(now_us);
  decider_.expire(now_us);
}

std::vector<Submission> WritePipeline::take_untouched() {
  std::vector<Submission> untouched = responder_.take_unanswered();
  if (pending_.open)
    pending_.requeue(std::exchange(pending_.open, std::nullopt)->take_submissions());
  std::ranges::move(pending_.queue.take_all(), std::back_inserter(untouched));
  return untouched;
}

}  // namespace quorate
