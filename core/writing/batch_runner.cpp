#include "core/writing/batch_runner.hpp"

#include <algorithm>
#include <utility>

#include "core/runtime/last_words.hpp"
#include "core/writing/step_overlap.hpp"
#include "core/writing/write_admission.hpp"

namespace quorate {
namespace {

// Reserves space in large steps, so that a batch that is gathered in many parts is not moved for
// each.
template <typename T>
void make_room(std::vector<T>& elements, std::size_t more) {
  const std::size_t needed = elements.size() + more;
  if (needed > elements.capacity()) elements.reserve(std::max(needed, 2 * elements.capacity()));
}

Batch take_transactions(std::vector<Submission>& submissions) {
  Batch batch;
  batch.reserve(submissions.size());
  for (Submission& submission : submissions) batch.push_back(std::move(submission.transaction));
  return batch;
}

void return_transactions(Batch batch, std::vector<Submission>& submissions) {
  for (std::size_t i = 0; i < batch.size(); ++i) submissions[i].transaction = std::move(batch[i]);
}

// Outside `main`, the cluster's mode may change at any moment. Transactions that were gathered
// under one mode may then need different ones, and a batch must read it only once.
ConsistencyMode mode_of(const std::vector<Submission>& submissions, ConsistencyMode cluster_mode) {
  ConsistencyMode mode = cluster_mode;
  for (const Submission& each : submissions)
    mode = stronger(mode, each.transaction.mode.value_or(mode));
  return mode;
}

}  // namespace

void BatchRunner::run(std::vector<Submission> submissions) {
  if (submissions.empty()) return;
  const LastWords words([this] { culprits_.on_crash(); });
  Submission& first = submissions.front();
  // A user who may write nowhere does not get the write lock.
  if (first.reads_only && !releases_lock(first.transaction)) first.transaction.lock.id = 0;
  if (is_step(first.transaction)) return run_step(std::move(submissions));
  if (batches_.open && batches_.open->is_released)
    return scheduler_.requeue(std::move(submissions));
  batches_.open ? extend(std::move(submissions)) : begin(std::move(submissions));
}

void BatchRunner::extend(std::vector<Submission> submissions) {
  const std::int64_t now = node_.now_us();
  Batch batch = take_transactions(submissions);
  auto extended = draft_.extend(batch, limits_.of(submissions, batch, batches_.open->mode));
  if (drop_culprit(submissions, batch)) return;
  if (extended && *extended)
    return add_results(std::move(submissions), std::move(batch), **extended, now);
  return_transactions(std::move(batch), submissions);
  submissions = take_open_before(std::move(submissions));
  if (!extended) return fail_all(std::move(submissions), std::move(extended.error()));
  begin(std::move(submissions));
  // Each transaction that is added could cause another run of all these.
  if (batches_.open) batches_.open->is_full = true;
}

void BatchRunner::begin(std::vector<Submission> submissions) {
  const std::int64_t now = node_.now_us();
  const ConsistencyMode mode = mode_of(submissions, cluster_.mode);
  // The other nodes prepare a batch on what they have applied.
  if (mode == ConsistencyMode::dual_write && !batches_.in_flight.empty())
    return scheduler_.requeue(std::move(submissions));
  Batch batch = take_transactions(submissions);
  auto outcome = draft_.prepare(batch, limits_.of(submissions, batch, mode));
  if (drop_culprit(submissions, batch)) return;
  open_batch(std::move(submissions), std::move(batch), std::move(outcome), mode, now);
}

// Must follow each run of the engine. If a transaction was refused meanwhile, undoes the open
// batch, queues the others again and returns true.
bool BatchRunner::drop_culprit(std::vector<Submission>& submissions, Batch& batch) {
  std::optional<CulpritWatch::Verdict> verdict = culprits_.leave();
  if (!verdict) return false;
  draft_.discard_batch();
  scheduler_.free_lock();
  return_transactions(std::move(batch), submissions);
  // Copies that arrive later get the same response.
  responder_.refuse(*verdict->culprit, std::move(verdict->error));
  submissions.erase(submissions.begin() + (verdict->culprit - submissions.data()));
  const bool was_open = batches_.open && !batches_.open->is_released;
  scheduler_.requeue(was_open ? take_open_before(std::move(submissions)) : std::move(submissions));
  return true;
}

void BatchRunner::open_batch(std::vector<Submission> submissions, Batch batch,
                             Result<BatchOutcome> outcome, ConsistencyMode mode,
                             std::int64_t since_us) {
  if (!outcome) {
    return_transactions(std::move(batch), submissions);
    return fail_all(std::move(submissions), std::move(outcome.error()));
  }
  batches_.open = WriteBatch{
      .term = cluster_.leadership.term,
      .mode = mode,
      .id = {node_.writer().random(), node_.writer().random()},
      .is_full = outcome->transactions.size() < batch.size() || submissions.front().runs_alone,
      .opened_us = since_us};
  add_results(std::move(submissions), std::move(batch), *outcome, since_us);
}

// A step runs alone. If a batch is open, it is in the released batch.
void BatchRunner::run_step(std::vector<Submission> submissions) {
  if (batches_.open && draft_.released() != batches_.open->submissions.size() &&
      node_.keeps(Rule::notice_lost_shelf)) {
    scheduler_.drop_draft();
    return scheduler_.requeue(take_open_before(std::move(submissions)));
  }
  const ConsistencyMode mode = mode_of(submissions, cluster_.mode);
  if (mode == ConsistencyMode::dual_write && !batches_.empty())
    return scheduler_.requeue(std::move(submissions));
  if (answer_without_running(submissions.front())) return;
  const std::int64_t since_us = node_.now_us();
  Batch batch = take_transactions(submissions);
  const Transaction& step = batch.front();
  auto outcome = draft_.prepare_step(step, limits_.of(submissions, batch, mode));
  if (drop_culprit(submissions, batch)) return;
  if (std::exchange(submissions.front().is_put_back, false)) {
    // A holder keeps the lock, so its replay finds the same data.
    draft_.discard_batch();
    return_transactions(std::move(batch), submissions);
    scheduler_.drain();
    return scheduler_.requeue(std::move(submissions));
  }
  outcome ? scheduler_.note_step(step, outcome->transactions.front(), submissions.front().via)
          : scheduler_.free_lock();
  const bool retries = outcome && scheduler_.retries_replay(step, outcome->transactions.front());
  if (!outcome || !(retries || is_only_tried(step)))
    return end_step(std::move(submissions), std::move(batch), std::move(outcome), mode, since_us);
  return_transactions(std::move(batch), submissions);
  if (retries) return scheduler_.requeue(std::move(submissions));
  answer_tried(std::move(submissions.front()), std::move(outcome->transactions.front()), mode);
}

void BatchRunner::answer_tried(Submission submission, Result<TransactionResult> result,
                               ConsistencyMode mode) {
  const bool goes_on = is_continuation(submission.transaction);
  if (!result) {
    // Its sender keeps the lock while it waits.
    if (batches_.open) batches_.open->is_full = true;
    return responder_.answer_once_decided(std::move(submission), fail(result), goes_on);
  }
  WriteReceipt answer{.transaction_id = submission.transaction.id,
                      .index = progress_.applied.index,
                      .term = progress_.applied.term,
                      .mode = mode,
                      .result = std::move(*result)};
  // Later steps see what the opening has seen, so its confirmation holds for them. An opening needs
  // none if the leader was confirmed while it waited.
  const bool is_current = goes_on || submission.arrived_us < batches_.led_at_us ||
                          !node_.keeps(Rule::open_turns_on_current_data);
  is_current ? submission.done(std::move(answer))
             : responder_.confirm(std::move(submission), std::move(answer));
}

// Adds a step that has committed, or has failed for good, to the open batch or a new one.
void BatchRunner::end_step(std::vector<Submission> submissions, Batch batch,
                           Result<BatchOutcome> outcome, ConsistencyMode mode,
                           std::int64_t since_us) {
  const bool has_committed = outcome && outcome->transactions.front();
  const Result<bool> is_released = has_committed && may_overlap(batch.front(), mode, node_.limits())
                                       ? draft_.release_early()
                                       : false;
  if (!is_released) outcome = fail(is_released);
  const bool is_committed = has_committed && is_released;
  if (outcome && batches_.open) {
    add_results(std::move(submissions), std::move(batch), *outcome, since_us);
  } else {
    open_batch(std::move(submissions), std::move(batch), std::move(outcome), mode, since_us);
  }
  if (!is_committed) return;
  WriteBatch& open = *batches_.open;
  open.is_released = *is_released;
  open.is_full = !open.is_released || open.size() >= node_.limits().batch_transactions ||
                 open.bytes >= node_.limits().batch_bytes;
}

// Answers a step that releases the write lock, or continues a transaction that is not open.
bool BatchRunner::answer_without_running(Submission& submission) {
  Transaction& step = submission.transaction;
  const bool is_holder = scheduler_.lock().is_holder(step);
  if (releases_lock(step)) {
    if (is_holder) {
      draft_.discard_batch();
      scheduler_.free_lock();
    }
    WriteReceipt released{.transaction_id = step.id, .index = progress_.applied.index};
    responder_.answer_once_decided(std::move(submission), std::move(released), true);
    return true;
  }
  if (!is_continuation(step)) return false;
  if (draft_.has_open_turn() && scheduler_.lock().may_continue(step)) return false;
  if (!node_.keeps(Rule::replay_after_lost_turn) && !step.statements.empty()) {
    step.lock = LockStep::opening(step.lock.id);
    return false;
  }
  Error error = is_holder ? transaction_not_open() : lock_lost(node_.id());
  responder_.confirm(std::move(submission), fail(std::move(error)));
  return true;
}

// Returns the transactions of the open batch, which the engine has discarded, followed by these.
std::vector<Submission> BatchRunner::take_open_before(std::vector<Submission> submissions) {
  std::vector<Submission> all = std::exchange(batches_.open, std::nullopt)->take_submissions();
  std::ranges::move(submissions, std::back_inserter(all));
  return all;
}

void BatchRunner::fail_all(std::vector<Submission> submissions, Error error) {
  if (error.code == ErrorCode::disk_full) {
    // Most of them may fit, and the batches in flight may leave more room than was set aside.
    if (submissions.size() > 1 || !batches_.empty()) {
      space_.take_one_at_a_time();
      return scheduler_.requeue(std::move(submissions));
    }
    error = space_.no_room(mode_of(submissions, cluster_.mode));
  } else if (is_database_failure(error.code)) {
    router_.give_back(std::move(submissions));
    return health_.go_down(std::move(error));
  }
  // Other nodes would hardly do better.
  for (Submission& submission : submissions) {
    is_step(submission.transaction)
        ? responder_.answer_once_decided(std::move(submission), fail(error), true)
        : responder_.refuse(submission, error);
  }
}

void BatchRunner::add_results(std::vector<Submission> submissions, Batch batch,
                              BatchOutcome& outcome, std::int64_t since_us) {
  auto& results = outcome.transactions;
  WriteBatch& open = *batches_.open;
  make_room(open.transactions, results.size());
  make_room(open.results, results.size());
  make_room(open.submissions, results.size());
  const std::int64_t now = node_.now_us();
  for (std::size_t i = submissions.size(); i-- > results.size();) {
    submissions[i].transaction = std::move(batch[i]);
    scheduler_.requeue(std::move(submissions[i]));
  }
  for (std::size_t i = 0; i < results.size(); ++i) {
    Submission& submission = submissions[i];
    if (!results[i]) {
      submission.transaction = std::move(batch[i]);
      add_failure(std::move(submission), std::move(results[i].error()), now);
    } else if (is_only_tried(batch[i])) {
      submission.transaction = std::move(batch[i]);
      WriteReceipt tried{.transaction_id = submission.transaction.id,
                         .term = progress_.applied.term,
                         .mode = open.mode,
                         .result = std::move(*results[i])};
      open.refused.push_back({.submission = std::move(submission),
                              .answer = std::move(tried),
                              .after = open.submissions.size()});
    } else {
      // A slow transaction runs alone. If it was fast this time, it does not count as slow any
      // more.
      if (submission.next_run_limit_us != 0 && now - since_us < WriteAllowance::kLeastUs)
        scheduler_.note_fast(batch[i], submission.bytes, now);
      open.note(batch[i], submission.place);
      open.bytes += submission.bytes;
      open.transactions.push_back(std::move(batch[i]));
      open.results.push_back(std::move(*results[i]));
      open.submissions.push_back(std::move(submission));
    }
  }
  open.prepared_us += now - since_us;
  open.begun_us = now - open.prepared_us;
}

void BatchRunner::add_failure(Submission submission, Error error, std::int64_t now_us) {
  if (std::exchange(submission.is_put_back, false))
    return scheduler_.retry_as_slow(std::move(submission), now_us);
  if (scheduler_.is_early(submission)) return return_early(router_, std::move(submission));
  outcomes_.note_failure(submission.transaction);
  WriteBatch& open = *batches_.open;
  if (!open.submissions.empty() && !node_.keeps(Rule::refuse_once_decided))
    return responder_.refuse(submission, std::move(error));
  open.refused.push_back({.submission = std::move(submission),
                          .answer = std::unexpected(std::move(error)),
                          .after = open.submissions.size()});
}

void BatchRunner::end_without_changes() {
  draft_.discard_batch();
  std::vector<PendingAnswer> answers = std::move(batches_.open->refused);
  batches_.open.reset();
  for (PendingAnswer& tried : answers) {
    if (tried.answer) tried.answer->index = progress_.applied.index;
  }
  responder_.confirm(std::move(answers));
}

void BatchRunner::expire(std::int64_t now_us) {
  if (!batches_.open) return;
  const auto is_late = [now_us](const Submission& each) { return each.deadline_us <= now_us; };
  if (std::ranges::none_of(batches_.open->submissions, is_late) &&
      std::ranges::none_of(batches_.open->refused, is_late, &PendingAnswer::submission))
    return;
  draft_.released() != 0 ? scheduler_.drop_draft() : draft_.discard_batch();
  scheduler_.requeue(take_open_before({}));
}

}  // namespace quorate
