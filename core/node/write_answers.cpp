// Responses to clients.
#include <algorithm>
#include <utility>

#include "core/histogram.hpp"
#include "core/node/write_pipeline.hpp"
#include "core/spans.hpp"

namespace quorate {

void WritePipeline::answer_in_flight() {
  InFlight done = std::move(*in_flight_);
  in_flight_.reset();
  if (!done.is_answered) answer(done);
}

void WritePipeline::answer_before_applying(const Entry& entry) {
  if (!in_flight_ || in_flight_->position != entry.position() || !in_flight_->is_last_part ||
      in_flight_->kind != EntryKind::batch || in_flight_->mode == ConsistencyMode::dual_write)
    return;
  // Other nodes may ask for the outcomes of forwarded ones, and refusals depend on what is stored.
  if (!in_flight_->refused.empty() ||
      std::ranges::any_of(in_flight_->batch, &Transaction::forwarded))
    return;
  in_flight_->is_answered = true;
  node_.answered_index = entry.index;
  answer(*in_flight_);
}

void WritePipeline::answer(InFlight& done) {
  // A transaction that misses a batch has to wait for about two batches until the next one is
  // committed. So that is also how long a batch may wait for it.
  const std::int64_t now = node_.now_us();
  if (done.kind == EntryKind::batch) {
    write_histograms().commits.add(static_cast<double>(now - done.begun_us) / 1e6);
    write_histograms().batches.add(static_cast<double>(done.submissions.size()));
    if (spans().has_receiver()) report_spans(done, now);
  }
  queue_.expect(done.submissions.size() + done.refused.size(),
                now + std::min(2 * (now - done.begun_us), to_us(node_.options.timing.gather)));
  answer_all(done);
}

void WritePipeline::report_spans(const InFlight& done, std::int64_t now_us) {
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

void WritePipeline::answer_all(InFlight& done) {
  WriteReceipt receipt{.index = done.position.index, .term = done.position.term, .mode = done.mode};
  outcomes_.name_nodes(receipt);
  for (std::size_t i = 0; i < done.submissions.size(); ++i) {
    WriteReceipt own = receipt;
    if (done.kind == EntryKind::batch) {
      std::string& id = done.batch[i].id;
      own.transaction_id = done.is_last_part ? std::move(id) : id;
      own.result = done.is_last_part ? std::move(*done.results[i]) : *done.results[i];
      if (done.batch[i].forwarded) outcomes_.remember(own);
    }
    if (done.submissions[i].done) std::exchange(done.submissions[i].done, nullptr)(std::move(own));
  }
  // Transactions that were only tried may have seen what the others have written.
  for (PendingAnswer& tried : done.refused) {
    if (tried.answer) tried.answer->index = receipt.index;
  }
  tell(std::exchange(done.refused, {}));
}

void WritePipeline::refuse(Submission& submission, Error error) {
  const Transaction& transaction = submission.transaction;
  submission.done(outcomes_.refuse(transaction, std::move(error), is_in_flight(transaction.id)));
}

void WritePipeline::confirm(std::vector<PendingAnswer> answers) {
  if (answers.empty()) return;
  if (!node_.keeps(Rule::confirm_leadership_for_refusals)) return tell(std::move(answers));
  const std::uint64_t round = node_.options.writer.random();
  unconfirmed_.emplace(round, std::move(answers));
  node_.driver->read_index([this, round](ReadAnswer answer) {
    node_.post([this, round, leads = answer.confirmed] { on_confirmed(round, leads); });
  });
}

void WritePipeline::confirm(Submission submission, Result<WriteReceipt> answer) {
  std::vector<PendingAnswer> answers;
  answers.push_back({.submission = std::move(submission), .answer = std::move(answer)});
  confirm(std::move(answers));
}

// If leadership was lost in between, give_back() has removed the answers, even if this node is the
// leader again.
void WritePipeline::on_confirmed(std::uint64_t round, bool leads) {
  auto found = unconfirmed_.extract(round);
  if (found.empty()) return;
  if (leads) return tell(std::move(found.mapped()));
  std::vector<Submission> back;
  for (PendingAnswer& pending : found.mapped()) {
    if (pending.submission.done) back.push_back(std::move(pending.submission));
  }
  if (!back.empty()) node_.options.observer.on_returned(std::move(back));
}

void WritePipeline::tell(std::vector<PendingAnswer> answers) {
  for (auto& [submission, answer, after] : answers) {
    if (!submission.done) continue;
    if (answer) {
      submission.done(std::move(answer));
    } else {
      refuse(submission, std::move(answer.error()));
    }
  }
}

void WritePipeline::expire_queued(std::int64_t now_us) {
  const Error late{.code = ErrorCode::deadline_exceeded,
                   .message = "The deadline passed before the transaction started."};
  for (Submission& submission : queue_.take_expired(now_us)) refuse(submission, late);
}

void WritePipeline::refuse_queued(const Error& error) {
  for (Submission& submission : queue_.take_all()) refuse(submission, error);
}

void WritePipeline::expire(std::int64_t now_us) {
  expire_answers(now_us);
  expire_in_flight(now_us);
  check_prepares();
}

// None of these transactions was applied, whatever happens to those in flight.
void WritePipeline::expire_answers(std::int64_t now_us) {
  const Error late{.code = ErrorCode::deadline_exceeded,
                   .message = "The deadline passed before the transaction was decided."};
  const auto expire = [&](std::vector<PendingAnswer>& answers) {
    for (auto& [submission, answer, after] : answers) {
      if (!submission.done || submission.deadline_us > now_us) continue;
      // Whoever leads, this transaction takes too long.
      const bool is_slow = !answer && answer.error().code == ErrorCode::statement_timeout;
      refuse(submission, is_slow ? answer.error() : late);
      submission.done = nullptr;
    }
  };
  for (auto& [round, answers] : unconfirmed_) expire(answers);
  if (in_flight_ && !may_be_given_back()) expire(in_flight_->refused);
}

void WritePipeline::expire_in_flight(std::int64_t now_us) {
  if (!in_flight_) return;
  const bool proposed = !may_be_given_back();
  const Error late{
      .code = ErrorCode::deadline_exceeded,
      .message = proposed ? "The deadline passed while the transaction was being decided."
                          : "The deadline passed before every node had prepared the transaction.",
      .outcome = proposed ? Outcome::unknown : Outcome::not_applied};
  bool any_left = false;
  for (Submission& submission : in_flight_->submissions) {
    if (!submission.done) continue;
    if (submission.deadline_us > now_us) {
      any_left = true;
    } else if (proposed) {
      std::exchange(submission.done, nullptr)(std::unexpected(late));
    }
  }
  for (const PendingAnswer& pending : in_flight_->refused)
    any_left |= pending.submission.deadline_us > now_us;
  // A batch that is being prepared cannot be split. It continues while any of its transactions has
  // time left, and the others share its outcome.
  if (!proposed && !any_left) abandon(late);
}

// Takes the transactions whose responses have not been sent yet, to be run again.
void WritePipeline::take_back_answers(std::vector<Submission>& back) {
  const auto take = [&back](std::vector<PendingAnswer> answers) {
    for (PendingAnswer& pending : answers) {
      if (pending.submission.done) back.push_back(std::move(pending.submission));
    }
  };
  for (auto& [round, answers] : std::exchange(unconfirmed_, {})) take(std::move(answers));
  if (in_flight_) take(std::exchange(in_flight_->refused, {}));
}

// Whether a transaction with this key is waiting for its response to be confirmed.
bool WritePipeline::awaits_answer(const std::string& key) const {
  const auto has_key = [&key](const PendingAnswer& pending) {
    const auto& own = pending.submission.transaction.key;
    return own && own->key == key;
  };
  return (in_flight_ && std::ranges::any_of(in_flight_->refused, has_key)) ||
         std::ranges::any_of(unconfirmed_, [&](const auto& each) {
           return std::ranges::any_of(each.second, has_key);
         });
}

bool WritePipeline::is_in_flight(const std::string& transaction_id) const {
  return in_flight_ && std::ranges::any_of(in_flight_->batch, [&](const Transaction& transaction) {
           return transaction.id == transaction_id;
         });
}

Result<CallResponse> WritePipeline::state_of_key(const std::string& key) {
  if (node_.stopped || !node_.is_running())
    return fail(ErrorCode::no_leader, "Node " + node_.id() + " is not the leader any more.");
  const auto has_key = [&key](const Transaction& transaction) {
    return transaction.key && transaction.key->key == key;
  };
  auto kept = outcomes_.kept_under(key);
  if (!kept) return fail(kept);
  if (*kept)
    return KeyState{.state = KeyState::State::committed, .receipt = std::move((*kept)->receipt)};
  if (queue_.has_key(key) || awaits_answer(key) ||
      (in_flight_ && std::ranges::any_of(in_flight_->batch, has_key))) {
    return KeyState{.state = KeyState::State::in_doubt};
  }
  if (auto refusal = outcomes_.refusal_under(key))
    return KeyState{.state = KeyState::State::aborted, .refusal = std::move(refusal)};
  return KeyState{};
}

}  // namespace quorate
