#include "core/writing/write_responder.hpp"

#include <algorithm>
#include <utility>

#include "core/data/series.hpp"
#include "core/telemetry/histogram.hpp"
#include "core/telemetry/spans.hpp"

namespace quorate {
namespace {

void report_spans(const WriteBatch& done, std::int64_t now_us) {
  const std::int64_t prepared_us = done.begun_us + done.prepared_us;
  for (const Submission& submission : done.submissions) {
    if (!spans().wants(submission.context)) continue;
    const std::int64_t begun_us = std::max(submission.arrived_us, done.begun_us);
    spans().add_part(
        submission.context,
        {.name = "wait for the writer", .begin_us = submission.arrived_us, .end_us = begun_us});
    spans().add_part(submission.context,
                     {.name = "run the batch's SQL",
                      .begin_us = begun_us,
                      .end_us = std::max(begun_us, prepared_us),
                      .attributes = {{"quorate.batch", std::int64_t(done.submissions.size())}}});
    spans().add_part(submission.context, {.name = "replicate and commit",
                                          .begin_us = std::max(begun_us, prepared_us),
                                          .end_us = now_us});
  }
}

}  // namespace

void WriteResponder::acknowledge(WriteBatch& done) {
  if (std::exchange(done.is_answered, true)) return;
  const std::int64_t now = node_.now_us();
  if (done.kind == EntryKind::batch) {
    write_histograms().commits.add(static_cast<double>(now - done.begun_us) / 1e6);
    std::size_t count = 0;
    for (const Transaction& each : done.transactions) count += transactions_in(each);
    write_histograms().batches.add(static_cast<double>(count));
    if (spans().has_receiver()) report_spans(done, now);
  }
  scheduler_.expect_clients_of(done, now);
  answer_all(done);
}

void WriteResponder::answer_all(WriteBatch& done) {
  WriteReceipt receipt{.index = done.position.index, .term = done.position.term, .mode = done.mode};
  outcomes_.name_nodes(receipt);
  for (std::size_t i = 0; i < done.submissions.size(); ++i) {
    WriteReceipt own = receipt;
    if (done.kind == EntryKind::batch) {
      std::string& id = done.transactions[i].id;
      own.transaction_id = done.is_last_part ? std::move(id) : id;
      own.result = done.is_last_part ? std::move(done.results[i]) : done.results[i];
      if (done.transactions[i].forwarded) outcomes_.remember(own);
    }
    if (done.submissions[i].done) std::exchange(done.submissions[i].done, nullptr)(std::move(own));
  }
  // Transactions that were only tried may have seen what the others have written.
  std::vector<PendingAnswer> certain;
  std::vector<PendingAnswer> later;
  for (PendingAnswer& tried : std::exchange(done.refused, {})) {
    if (tried.answer) tried.answer->index = receipt.index;
    (tried.needs_confirmation ? later : certain).push_back(std::move(tried));
  }
  tell(std::move(certain));
  confirm(std::move(later));
}

void WriteResponder::refuse(Submission& submission, Error error) {
  const Transaction& transaction = submission.transaction;
  const bool has_run = transaction.forwarded && batches_.has_run(transaction.id);
  submission.done(outcomes_.refuse(transaction, std::move(error), has_run));
}

void WriteResponder::confirm(std::vector<PendingAnswer> answers) {
  if (answers.empty()) return;
  if (!node_.keeps(Rule::confirm_leadership_for_refusals)) return tell(std::move(answers));
  const std::uint64_t round = ++rounds_;
  unconfirmed_.emplace(round, std::move(answers));
  consensus_.read_index([this, round, asked_us = node_.now_us()](ReadAnswer answer) {
    node_.post([=, this, leads = answer.confirmed] { on_confirmed(round, asked_us, leads); });
  });
}

void WriteResponder::confirm(Submission submission, Result<WriteReceipt> answer) {
  std::vector<PendingAnswer> answers;
  answers.push_back({.submission = std::move(submission), .answer = std::move(answer)});
  confirm(std::move(answers));
}

void WriteResponder::answer_once_decided(Submission submission, Result<WriteReceipt> answer,
                                         bool is_current) {
  WriteBatch* const last = batches_.open                ? &*batches_.open
                           : batches_.in_flight.empty() ? nullptr
                                                        : &batches_.in_flight.back();
  std::vector<PendingAnswer> answers;
  const bool waits =
      last != nullptr && !last->is_answered && node_.keeps(Rule::end_steps_once_decided);
  (waits ? last->refused : answers)
      .push_back({.submission = std::move(submission),
                  .answer = std::move(answer),
                  .after = waits ? last->submissions.size() : 0,
                  .needs_confirmation = !is_current && !batches_.open});
  is_current ? tell(std::move(answers)) : confirm(std::move(answers));
}

// If leadership was lost in between, take_unanswered() has removed the answers, even if this node
// is the leader again.
void WriteResponder::on_confirmed(std::uint64_t round, std::int64_t asked_us, bool leads) {
  auto found = unconfirmed_.extract(round);
  if (found.empty()) return;
  if (leads) {
    batches_.led_at_us = std::max(batches_.led_at_us, asked_us);
    return tell(std::move(found.mapped()));
  }
  std::vector<Submission> back;
  for (PendingAnswer& pending : found.mapped()) {
    if (pending.submission.done) back.push_back(std::move(pending.submission));
  }
  if (!back.empty()) router_.give_back(std::move(back));
}

void WriteResponder::tell(std::vector<PendingAnswer> answers) {
  for (auto& [submission, answer, after, needs_confirmation] : answers) {
    if (!submission.done) continue;
    if (answer) {
      submission.done(std::move(answer));
    } else {
      refuse(submission, std::move(answer.error()));
    }
  }
}

void WriteResponder::expire(std::int64_t now_us) {
  for (auto& [round, answers] : unconfirmed_) expire(answers, now_us);
  for (WriteBatch& batch : batches_.in_flight) {
    if (!batch.may_commit) continue;
    expire(batch.refused, now_us);
    for (Submission& submission : batch.submissions) {
      if (!submission.done || submission.deadline_us > now_us) continue;
      std::exchange(submission.done, nullptr)(
          fail(ErrorCode::deadline_exceeded,
               "The deadline passed while the transaction was being decided.", Outcome::unknown));
    }
  }
}

// None of these transactions was applied, whatever happens to those in flight.
void WriteResponder::expire(std::vector<PendingAnswer>& answers, std::int64_t now_us) {
  for (auto& [submission, answer, after, needs_confirmation] : answers) {
    if (!submission.done || submission.deadline_us > now_us) continue;
    // Whoever leads, this transaction takes too long.
    const bool is_slow = !answer && answer.error().code == ErrorCode::statement_timeout;
    const Error late{.code = ErrorCode::deadline_exceeded,
                     .message = "The deadline passed before the transaction was decided."};
    refuse(submission, is_slow ? answer.error() : late);
    submission.done = nullptr;
  }
}

std::vector<Submission> WriteResponder::take_unanswered() {
  std::vector<Submission> back;
  const auto take = [&back](std::vector<PendingAnswer> answers) {
    for (PendingAnswer& pending : answers) {
      if (pending.submission.done) back.push_back(std::move(pending.submission));
    }
  };
  for (auto& [round, answers] : std::exchange(unconfirmed_, {})) take(std::move(answers));
  for (WriteBatch& batch : batches_.in_flight) take(std::exchange(batch.refused, {}));
  return back;
}

// Whether a transaction with this key is queued, undecided, or waits for a confirmation.
bool WriteResponder::is_pending(const std::string& key) const {
  const auto has_key = [&key](const PendingAnswer& pending) {
    const auto& own = pending.submission.transaction.key;
    return own && own->key == key;
  };
  if (scheduler_.has_key(key)) return true;
  return batches_.any_batch([&](const WriteBatch& batch) {
    return batch.keys.contains(key) || std::ranges::any_of(batch.refused, has_key);
  }) || std::ranges::any_of(unconfirmed_, [&](const auto& each) {
           return std::ranges::any_of(each.second, has_key);
         });
}

Result<CallResponse> WriteResponder::state_of_key(const std::string& key) const {
  if (node_.is_stopped() || !health_.is_running())
    return fail(ErrorCode::no_leader, "Node " + node_.id() + " is not the leader any more.");
  auto kept = outcomes_.kept_under(key);
  if (!kept) return fail(kept);
  if (*kept)
    return KeyState{.state = KeyState::State::committed, .receipt = std::move((*kept)->receipt)};
  if (is_pending(key)) return KeyState{.state = KeyState::State::in_doubt};
  if (auto refusal = outcomes_.refusal_under(key))
    return KeyState{.state = KeyState::State::aborted, .refusal = std::move(refusal)};
  return KeyState{};
}

}  // namespace quorate
