// One attempt at a transaction in a database that replicates itself, and what its client may be
// told about the outcome.
#include <algorithm>
#include <utility>

#include "base/util/error_reason.hpp"
#include "core/coordinator/shared_database_impl.hpp"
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

// An earlier request with the same key may have been applied, or may still be.
void SharedDatabase::Impl::doubt_if_open(const Pending& pending, Error& error) {
  if (pending.transaction.key && !pending.is_key_free && is_retryable(error.code))
    allow_for_earlier_attempt(error);
}

SharedDatabase::Impl::Attempt SharedDatabase::Impl::try_once(StorageEngine& session,
                                                             Pending& pending, bool looks_up_key) {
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

Result<void> SharedDatabase::Impl::admit(const Transaction& transaction, Deadline since,
                                         Deadline latest) const {
  return transaction.mode ? options.mode->admit(*transaction.mode, since, latest) : Result<void>();
}

Result<WriteReceipt> SharedDatabase::Impl::commit(StorageEngine& session, const Pending& pending,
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
    note(position);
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
        options.mode->confirm(ConsistencyMode::quorum, position, pending.deadline);
    if (!confirmed) return fail(confirmed);
  }
  return fail(committed);
}

Result<WriteReceipt> SharedDatabase::Impl::acknowledge(const StorageEngine& session,
                                                       WriteReceipt receipt,
                                                       std::optional<ConsistencyMode> mode,
                                                       Deadline deadline) const {
  Result<WriteNodes> nodes = mode ? options.mode->confirm(*mode, session.get_version(), deadline)
                                  : WriteNodes{.committed = {options.name}};
  if (!nodes) return fail(nodes);
  receipt.mode = mode.value_or(ConsistencyMode::quorum);
  receipt.nodes = std::move(*nodes);
  return receipt;
}

std::optional<Result<WriteReceipt>> SharedDatabase::Impl::outcome_under_key(
    StorageEngine& session, Pending& pending) const {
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
  kept->receipt.index = std::max<std::uint64_t>(index, session.get_version().index);
  Result<WriteReceipt> receipt =
      acknowledge(session, std::move(kept->receipt), transaction.mode, pending.deadline);
  const Result<void> may = receipt ? check_may_see(*receipt, transaction.rights) : Result<void>();
  if (!may) return fail(may);
  return receipt;
}

Result<KeyState> SharedDatabase::Impl::state_of_key(StorageEngine& session,
                                                    const std::string& key) const {
  const auto bytes = session.find_outcome(key);
  if (!bytes &&
      (bytes.error().code == ErrorCode::overloaded || bytes.error().outcome == Outcome::unknown))
    return KeyState{.state = KeyState::State::in_doubt};
  if (!bytes) return fail(bytes);
  if (!*bytes) return KeyState{};
  Result<KeptOutcome> kept = decode_kept_outcome(**bytes);
  if (!kept) return fail(kept);
  kept->receipt.index = std::max<std::uint64_t>(index, session.get_version().index);
  Result<WriteReceipt> receipt =
      acknowledge(session, std::move(kept->receipt),
                  options.mode ? std::optional(options.mode->mode()) : std::nullopt,
                  std::chrono::steady_clock::now() + kKeyConfirmTime);
  if (!receipt) return KeyState{.state = KeyState::State::in_doubt};
  return KeyState{.state = KeyState::State::committed, .receipt = std::move(*receipt)};
}

}  // namespace quorate
