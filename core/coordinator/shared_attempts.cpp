#include "core/coordinator/shared_attempts.hpp"

#include <algorithm>
#include <utility>

#include "base/util/error_reason.hpp"
#include "core/coordinator/stored_key.hpp"
#include "core/data/read_stamp.hpp"
#include "core/runtime/task_end.hpp"
#include "core/wire/outcome_codec.hpp"

namespace quorate {
namespace {

// If a transaction runs for longer, the standbys are looked at again before its commit.
constexpr std::chrono::milliseconds kAdmissionTime{100};
// How long a lookup waits for the standbys to confirm a stored outcome.
constexpr std::chrono::seconds kKeyConfirmTime{1};

}  // namespace

Error undecided_in_time() {
  return {.code = ErrorCode::deadline_exceeded,
          .message = "The deadline passed before the transaction was decided."};
}

PrepareLimits SharedAttempts::limits_for(const Pending& pending) const {
  const auto stop = [&pending](std::size_t, std::chrono::microseconds) -> std::optional<Error> {
    if (pending.deadline <= std::chrono::steady_clock::now()) return undecided_in_time();
    if (pending.is_abandoned && *pending.is_abandoned)
      return Error{.code = ErrorCode::deadline_exceeded, .message = "The client has left."};
    return std::nullopt;
  };
  return {.statement_time = options_.limits.statement_time,
          .max_rows = options_.limits.result_rows,
          .max_bytes = options_.limits.result_bytes,
          .max_kept_bytes = options_.limits.kept_result_bytes,
          .will_commit = true,
          .stop = stop};
}

SharedAttempts::Attempt SharedAttempts::try_once(StorageEngine& session, Pending& pending,
                                                 bool looks_up_key) {
  if (looks_up_key) {
    if (auto known = outcome_under_key(session, pending)) return {.receipt = std::move(*known)};
  }
  const Deadline now = std::chrono::steady_clock::now();
  if (auto admitted = admit(pending.transaction, now, now); !admitted) {
    pending.refusal = admitted.error();
    return {.receipt = fail(admitted)};
  }
  pending.is_key_free = false;
  Batch batch;
  batch.push_back(std::move(pending.transaction));
  Result<BatchOutcome> outcome = session.prepare(batch, limits_for(pending));
  pending.transaction = std::move(batch.front());
  if (!outcome) return {.receipt = fail(outcome)};
  Result<TransactionResult>& result = outcome->transactions.front();
  if (result) {
    Result<WriteReceipt> receipt = commit(session, pending, std::move(*result));
    // If the keys are on a shard, one that exists looks like any other violated constraint.
    if (!receipt && receipt.error().code == ErrorCode::constraint_failed) {
      if (auto known = outcome_under_key(session, pending)) return {.receipt = std::move(*known)};
    }
    return {.receipt = std::move(receipt)};
  }
  session.rollback();
  if (must_task_end() && result.error().code == ErrorCode::overloaded)
    return {.receipt = fail(result)};
  // Another request with the same key may have been first, and the reason for the failure.
  if (auto known = outcome_under_key(session, pending)) return {.receipt = std::move(*known)};
  return {.receipt = fail(result), .is_final = true};
}

Result<void> SharedAttempts::admit(const Transaction& transaction, Deadline since,
                                   Deadline latest) const {
  return transaction.mode ? options_.mode->admit(*transaction.mode, since, latest) : Result<void>();
}

Result<WriteReceipt> SharedAttempts::commit(StorageEngine& session, const Pending& pending,
                                            TransactionResult result) {
  const Transaction& transaction = pending.transaction;
  const Deadline now = std::chrono::steady_clock::now();
  if (auto admitted = admit(transaction, now - kAdmissionTime,
                            std::min(now + kAdmissionTime, pending.deadline));
      !admitted) {
    session.rollback();
    return fail(admitted);
  }
  std::vector<KeyedOutcome> kept;
  if (transaction.key) {
    const KeptOutcome what{.request = transaction.key->request,
                           .receipt = {.transaction_id = transaction.id, .result = result}};
    kept.push_back(
        {.key = transaction.key->key, .keep_us = transaction.key->keep_us, .bytes = encode(what)});
  }
  const Position before = session.get_version();
  const Result<void> committed = session.commit(kept);
  const Position position = session.get_version();
  if (committed) {
    pool_.note(position);
    return acknowledge(session,
                       {.transaction_id = transaction.id,
                        .index = position.index,
                        .term = position.term,
                        .result = std::move(result)},
                       transaction.mode, pending.deadline);
  }
  // The session has written something to rule the commit out. Until a majority has that, a server
  // with the commit could still become the leader.
  if (transaction.mode && committed.error().outcome == Outcome::not_applied && position != before) {
    const auto confirmed =
        options_.mode->confirm(ConsistencyMode::quorum, position, pending.deadline);
    if (!confirmed) return fail(confirmed);
  }
  return fail(committed);
}

Result<WriteReceipt> SharedAttempts::acknowledge(const StorageEngine& session, WriteReceipt receipt,
                                                 std::optional<ConsistencyMode> mode,
                                                 Deadline deadline) const {
  Result<WriteNodes> nodes = mode ? options_.mode->confirm(*mode, session.get_version(), deadline)
                                  : WriteNodes{.committed = {options_.name}};
  if (!nodes) return fail(nodes);
  receipt.mode = mode.value_or(ConsistencyMode::quorum);
  receipt.nodes = std::move(*nodes);
  return receipt;
}

std::optional<Result<WriteReceipt>> SharedAttempts::outcome_under_key(StorageEngine& session,
                                                                      Pending& pending) const {
  const Transaction& transaction = pending.transaction;
  if (!transaction.key) return std::nullopt;
  const IdempotencyKey& key = *transaction.key;
  const auto bytes = session.find_outcome(key.key);
  pending.is_key_free = bytes && !*bytes;
  if (!bytes && is_retryable(bytes.error().code)) return fail(bytes);
  if (!bytes || !*bytes) return std::nullopt;
  Result<KeptOutcome> kept = decode_kept_outcome(**bytes);
  if (!kept) return fail(kept);
  if (!key.is_for(kept->request)) {
    return fail(ErrorCode::idempotency_key_reused,
                "The Idempotency-Key \"" + sent_key(key.key) + "\" was used for another request.");
  }
  kept->receipt.index = std::max<std::uint64_t>(pool_.index(), session.get_version().index);
  Result<WriteReceipt> receipt =
      acknowledge(session, std::move(kept->receipt), transaction.mode, pending.deadline);
  const Result<void> may = receipt ? check_may_see(*receipt, transaction.rights) : Result<void>();
  if (!may) return fail(may);
  return receipt;
}

Result<KeyState> SharedAttempts::state_of_key(StorageEngine& session,
                                              const std::string& key) const {
  const auto bytes = session.find_outcome(key);
  if (!bytes &&
      (bytes.error().code == ErrorCode::overloaded || bytes.error().outcome == Outcome::unknown))
    return KeyState{.state = KeyState::State::in_doubt};
  if (!bytes) return fail(bytes);
  if (!*bytes) return KeyState{};
  Result<KeptOutcome> kept = decode_kept_outcome(**bytes);
  if (!kept) return fail(kept);
  kept->receipt.index = std::max<std::uint64_t>(pool_.index(), session.get_version().index);
  Result<WriteReceipt> receipt =
      acknowledge(session, std::move(kept->receipt),
                  options_.mode ? std::optional(options_.mode->mode()) : std::nullopt,
                  std::chrono::steady_clock::now() + kKeyConfirmTime);
  if (!receipt) return KeyState{.state = KeyState::State::in_doubt};
  return KeyState{.state = KeyState::State::committed, .receipt = std::move(*receipt)};
}

std::optional<Result<WriteReceipt>> SharedAttempts::try_step(OpenSessions::Open& open,
                                                             Pending& pending) {
  const Transaction& step = pending.transaction;
  if (!open.session) {
    Result<std::unique_ptr<StorageEngine>> borrowed = pool_.borrow_session();
    if (!borrowed) return fail(borrowed);
    open.session = std::move(*borrowed);
  }
  StorageEngine& session = *open.session;
  const bool goes_on = is_continuation(step);
  if (!goes_on || !open.progress.may_continue(step)) {
    session.rollback();
    if (releases_lock(step)) return WriteReceipt{.transaction_id = step.id, .index = pool_.index()};
    if (auto known = outcome_under_key(session, pending)) return known;
    if (goes_on) return fail(transaction_not_open());
  }
  const bool is_tried = is_only_tried(step);
  if (!is_tried) {
    const Result<void> admitted = admit(step, std::chrono::steady_clock::now(), pending.deadline);
    if (!admitted) return refuse_step(pending, admitted.error());
  }
  Result<BatchOutcome> outcome = session.prepare_step(step, limits_for(pending));
  // It has met a conflict or lost its connection. An opening has seen nothing yet.
  if (!outcome && goes_on) return fail(transaction_not_open());
  if (!outcome && outcome.error().code == ErrorCode::overloaded) return std::nullopt;
  if (!outcome) return fail(outcome);
  Result<TransactionResult>& result = outcome->transactions.front();
  if (!result && is_tried && must_task_end() && result.error().code == ErrorCode::overloaded)
    return std::nullopt;
  open.progress.note(step, result, to_us(std::chrono::steady_clock::now()));
  if (!result) return fail(result);
  if (is_tried)
    return WriteReceipt{
        .transaction_id = step.id, .index = pool_.index(), .result = std::move(*result)};
  Result<WriteReceipt> receipt = commit(session, pending, std::move(*result));
  if (receipt || receipt.error().outcome != Outcome::not_applied) return receipt;
  if (auto known = outcome_under_key(session, pending)) return known;
  return is_retryable(receipt.error().code) && goes_on ? fail(transaction_not_open()) : receipt;
}

// The transaction stays open, so that its commit can be retried. Another session looks up its key.
Result<WriteReceipt> SharedAttempts::refuse_step(Pending& pending, Error refusal) {
  pending.is_key_free = false;
  Result<std::unique_ptr<StorageEngine>> other = pool_.borrow_session();
  if (!other) return fail(std::move(refusal));
  std::optional<Result<WriteReceipt>> known = outcome_under_key(**other, pending);
  pool_.give_back(std::move(*other));
  return known ? std::move(*known) : fail(std::move(refusal));
}

}  // namespace quorate
