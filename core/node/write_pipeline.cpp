// From the queue to a batch that is prepared on this node.
#include <algorithm>
#include <cassert>
#include <ranges>
#include <utility>

#include "core/node/write_pipeline.hpp"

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

}  // namespace

void WritePipeline::submit(Submission&& submission) {
  if (!node_.leads) return return_to_sender(std::move(submission));
  if (!node_.keeps(Rule::keep_sequences_in_order)) submission.place.follows = 0;
  if (!node_.keeps(Rule::compare_answers)) {
    for (Statement& statement : submission.transaction.statements) statement.repetition.reset();
  }
  const std::int64_t now = node_.now_us();
  // Within a sequence, a wrong guess would make every transaction run alone.
  const bool may_go_behind = submission.kind == EntryKind::batch && submission.place.follows == 0;
  if (may_go_behind && submission.next_run_limit_us == 0) {
    submission.next_run_limit_us =
        slow_transactions_.next_run_limit_us(submission.transaction, submission.bytes, now);
  }
  submission.arrived_us = now;
  const bool may_run_here = submission.lends_thread && is_short(submission.transaction);
  if (!queue_.push(submission)) {
    return submission.done(
        fail(ErrorCode::overloaded, "Too many writes are waiting. Retry shortly."));
  }
  // If the queue is still waiting for more, process_queue() has already set a timer.
  if (queue_.gathers_until(now)) return;
  may_run_here ? schedule_briefly() : schedule();
}

void WritePipeline::maintain() {
  const Term term = node_.leadership.term;
  if (term == maintained_term_ || !may_prepare() || !node_.options.engine->needs_batch()) return;
  maintained_term_ = term;
  submit({.transaction = {.id = "maintenance-" + std::to_string(term)},
          .deadline_us = std::numeric_limits<std::int64_t>::max() / 2,
          .done = [](const Result<WriteReceipt>&) {}});
}

bool WritePipeline::is_short(const Transaction& transaction) const {
  constexpr std::size_t kMostStatements = 4;
  return transaction.statements.size() <= kMostStatements &&
         std::ranges::all_of(transaction.statements, [this](const Statement& statement) {
           return statement.rows.empty() && run_times_.is_short(statement.sql);
         });
}

bool WritePipeline::may_prepare() const {
  if (!node_.is_running() || node_.stopped || !node_.leads || !node_.to_apply.empty()) return false;
  if (in_flight_ && !is_gathering()) return false;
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

// A thread that has lent itself may run the transaction that it has brought, but no others.
void WritePipeline::schedule_briefly() {
  if (is_scheduled_.exchange(true)) return;
  node_.options.writer.post_brief([this] {
    is_scheduled_ = false;
    queue_.size() <= 1 ? node_.actions.turn() : schedule();
  });
}

void WritePipeline::process_queue() {
  while (may_prepare()) {
    if (const auto until = queue_.gathers_until(node_.now_us())) return go_on_at(*until);
    const auto lent_until = queue_.lent_until(node_.now_us());
    if (lent_until && !in_flight_ && !queue_.empty()) return go_on_at(*lent_until);
    std::optional<CommitQueue::GatheringBatch> begun;
    if (in_flight_) {
      begun = {.mode = in_flight_->mode,
               .transactions = in_flight_->submissions.size(),
               .bytes = in_flight_->bytes};
    }
    // While space is short, no transaction may fail because of what another one needs.
    std::vector<Submission> submissions = queue_.take_batch(
        node_.mode, begun,
        space_.takes_one_at_a_time() ? 1 : node_.options.limits.batch_transactions, node_.now_us());
    const bool is_all = submissions.empty();
    if (is_all && !in_flight_) break;
    if (!is_all) prepare(std::move(submissions));
    const bool is_full =
        is_all || space_.takes_one_at_a_time() || !queue_.expects_more(node_.now_us());
    if (is_gathering() && is_full) close_batch();
  }
  // These submissions were queued while leadership moved to another node.
  if (!node_.leads && !node_.stopped && !queue_.empty())
    node_.options.observer.on_returned(queue_.take_all());
}

// At most one timer is active. If it fires too early, process_queue() sets the next one.
void WritePipeline::go_on_at(std::int64_t when_us) {
  if (std::exchange(has_timer_, true)) return;
  node_.options.writer.post_at(when_us, [this] {
    has_timer_ = false;
    node_.actions.turn();
  });
}

void WritePipeline::prepare(std::vector<Submission> submissions) {
  if (submissions.front().kind != EntryKind::batch)
    return propose_other(std::move(submissions.front()));
  refuse_removed_users(submissions);
  submissions = admitted(std::move(submissions));
  if (submissions.empty()) return;
  const ConsistencyMode mode =
      stronger(node_.mode, submissions.front().transaction.mode.value_or(node_.mode));
  const std::int64_t now = node_.now_us();
  Batch batch = take_transactions(submissions);
  ReplicatedEngine& engine = *node_.options.engine;
  Result<std::optional<BatchOutcome>> extended;
  const bool is_begun = is_gathering();
  if (is_begun) {
    extended = engine.extend(batch, prepare_limits(submissions, mode));
    if (extended && *extended)
      return add_prepared(std::move(submissions), std::move(batch), **extended, now);
    take_back_gathered(submissions, batch);
  }
  auto prepared = extended ? engine.prepare(batch, prepare_limits(submissions, mode))
                           : Result<BatchOutcome>(fail(extended));
  if (!prepared && prepared.error().code == ErrorCode::disk_full)
    prepared = fail(space_.no_room(mode));
  if (!prepared) return fail_preparing(std::move(submissions), std::move(batch), prepared.error());

  in_flight_ =
      InFlight{.stage = InFlight::Stage::gathering, .term = node_.leadership.term, .mode = mode};
  in_flight_->id = {node_.options.writer.random(), node_.options.writer.random()};
  const bool is_cut = prepared->transactions.size() < batch.size();
  add_prepared(std::move(submissions), std::move(batch), *prepared, now);
  if (in_flight_->submissions.empty()) {
    engine.discard_batch();
    return confirm(std::move(std::exchange(in_flight_, std::nullopt)->refused));
  }
  // Each transaction that is added could cause another run of all these.
  if (is_begun || is_cut) close_batch();
}

void WritePipeline::propose_other(Submission submission) {
  // Else the transactions in it would never be answered.
  assert(!in_flight_);
  node_.held.reset();
  InFlight next{.kind = submission.kind, .term = node_.leadership.term, .begun_us = node_.now_us()};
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
  in_flight_ = std::move(next);
  propose();
}

// Puts the transactions that were gathered before in front of these, including those refused on top
// of them.
void WritePipeline::take_back_gathered(std::vector<Submission>& submissions, Batch& batch) {
  InFlight gathered = std::move(*in_flight_);
  in_flight_.reset();
  for (PendingAnswer& pending : std::views::reverse(gathered.refused)) {
    const auto after = static_cast<std::ptrdiff_t>(pending.after);
    gathered.batch.insert(gathered.batch.begin() + after,
                          std::move(pending.submission.transaction));
    gathered.submissions.insert(gathered.submissions.begin() + after,
                                std::move(pending.submission));
  }
  std::ranges::move(submissions, std::back_inserter(gathered.submissions));
  std::ranges::move(batch, std::back_inserter(gathered.batch));
  submissions = std::move(gathered.submissions);
  batch = std::move(gathered.batch);
}

void WritePipeline::fail_preparing(std::vector<Submission> submissions, Batch batch,
                                   const Error& error) {
  for (std::size_t i = 0; i < submissions.size(); ++i)
    submissions[i].transaction = std::move(batch[i]);
  if (is_database_failure(error.code) && error.code != ErrorCode::disk_full) {
    node_.options.observer.on_returned(std::move(submissions));
    return node_.go_down(error);
  }
  // Most of them may fit.
  if (error.code == ErrorCode::disk_full && submissions.size() > 1) {
    space_.take_one_at_a_time();
    for (Submission& submission : std::views::reverse(submissions))
      queue_.put_in_front(std::move(submission));
    return;
  }
  // Other nodes would hardly do better.
  for (Submission& submission : submissions) refuse(submission, error);
}

// Adds the results to the batch that is gathering.
void WritePipeline::add_prepared(std::vector<Submission> submissions, Batch batch,
                                 BatchOutcome& outcome, std::int64_t since_us) {
  auto& results = outcome.transactions;
  InFlight& gathered = *in_flight_;
  make_room(gathered.batch, results.size());
  make_room(gathered.results, results.size());
  make_room(gathered.submissions, results.size());
  const std::int64_t now = node_.now_us();
  if (batch.size() == 1) {
    for (const Statement& statement : batch.front().statements)
      run_times_.record(statement.sql, now - since_us);
  }
  for (std::size_t i = submissions.size(); i-- > results.size();) {
    submissions[i].transaction = std::move(batch[i]);
    queue_.put_in_front(std::move(submissions[i]));
  }
  for (std::size_t i = 0; i < results.size(); ++i) {
    queue_.note(batch[i], results[i], now);
    if (results[i] && is_only_tried(batch[i])) {
      submissions[i].transaction = std::move(batch[i]);
      WriteReceipt tried{.transaction_id = submissions[i].transaction.id,
                         .index = node_.applied.index,
                         .term = node_.applied.term,
                         .mode = gathered.mode,
                         .result = std::move(*results[i])};
      gathered.refused.push_back({.submission = std::move(submissions[i]),
                                  .answer = std::move(tried),
                                  .after = gathered.batch.size()});
      continue;
    }
    if (!results[i]) {
      submissions[i].transaction = std::move(batch[i]);
      if (std::exchange(submissions[i].is_put_back, false)) {
        slow_transactions_.remember(submissions[i].transaction, submissions[i].bytes,
                                    submissions[i].next_run_limit_us, now);
        queue_.put_back(std::move(submissions[i]));
        continue;
      }
      if (order_.is_early(submissions[i].place)) {
        return_early(std::move(submissions[i]));
        continue;
      }
      outcomes_.note_failure(submissions[i].transaction);
      if (!gathered.submissions.empty() && !node_.keeps(Rule::refuse_once_decided)) {
        refuse(submissions[i], results[i].error());
        continue;
      }
      gathered.refused.push_back({.submission = std::move(submissions[i]),
                                  .answer = std::unexpected(std::move(results[i].error())),
                                  .after = gathered.batch.size()});
      continue;
    }
    // A slow transaction runs alone. If it was fast this time, it is not treated as slow any more.
    if (submissions[i].next_run_limit_us != 0 && now - since_us < WriteAllowance::kLeastUs)
      slow_transactions_.remember(batch[i], submissions[i].bytes, 0, now);
    gathered.bytes += submissions[i].bytes;
    gathered.batch.push_back(std::move(batch[i]));
    gathered.results.push_back(std::move(results[i]));
    gathered.submissions.push_back(std::move(submissions[i]));
  }
  gathered.prepared_us += now - since_us;
  gathered.begun_us = now - gathered.prepared_us;
}

}  // namespace quorate
