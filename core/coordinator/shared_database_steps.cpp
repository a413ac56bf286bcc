// Transactions over several requests in a database that replicates itself. Each is a transaction of
// that database, in a session of its own, so many can be open at once.
#include <thread>
#include <utility>

#include "core/coordinator/shared_database_impl.hpp"
#include "core/runtime/task_end.hpp"

namespace quorate {
namespace {

// Between two attempts to get a session.
constexpr std::chrono::milliseconds kSessionPause{5};

}  // namespace

void SharedDatabase::Impl::run_step(Pending pending) {
  Result<std::unique_ptr<OpenSessions::Open>> open = open_sessions.borrow(pending.transaction);
  if (!open) {
    if (pending.deadline <= std::chrono::steady_clock::now() + 4 * kSessionPause)
      return answer(pending, fail(open));
    std::this_thread::sleep_for(kSessionPause);
    return run_later(std::move(pending));
  }
  std::optional<Result<WriteReceipt>> receipt = try_step(**open, pending);
  std::unique_ptr<StorageEngine>& session = (*open)->session;
  if (!session || !session->has_open_turn()) {
    if (session) give_back(std::move(session));
    open->reset();
  }
  // Before the answer, after which the next step may come.
  open_sessions.give_back(pending.transaction, std::move(*open));
  receipt ? answer(pending, std::move(*receipt)) : run_later(std::move(pending));
}

// Returns nullopt if the step has changed nothing, and is to be tried again.
std::optional<Result<WriteReceipt>> SharedDatabase::Impl::try_step(OpenSessions::Open& open,
                                                                   Pending& pending) {
  const Transaction& step = pending.transaction;
  if (!open.session) {
    Result<std::unique_ptr<StorageEngine>> borrowed = borrow_session();
    if (!borrowed) return fail(borrowed);
    open.session = std::move(*borrowed);
  }
  StorageEngine& session = *open.session;
  const bool goes_on = is_continuation(step);
  if (!goes_on || !open.progress.may_continue(step)) {
    session.rollback();
    if (releases_lock(step)) return WriteReceipt{.transaction_id = step.id, .index = index};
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
  open.progress.note(step, result, writers.now_us());
  if (!result) return fail(result);
  if (is_tried)
    return WriteReceipt{.transaction_id = step.id, .index = index, .result = std::move(*result)};
  Result<WriteReceipt> receipt = commit(session, pending, std::move(*result));
  if (receipt || receipt.error().outcome != Outcome::not_applied) return receipt;
  if (auto known = outcome_under_key(session, pending)) return known;
  return is_retryable(receipt.error().code) && goes_on ? fail(transaction_not_open()) : receipt;
}

// The transaction stays open, so that its commit can be retried. Another session looks up its key.
Result<WriteReceipt> SharedDatabase::Impl::refuse_step(Pending& pending, Error refusal) {
  pending.is_key_free = false;
  Result<std::unique_ptr<StorageEngine>> other = borrow_session();
  if (!other) return fail(std::move(refusal));
  std::optional<Result<WriteReceipt>> known = outcome_under_key(**other, pending);
  give_back(std::move(*other));
  return known ? std::move(*known) : fail(std::move(refusal));
}

}  // namespace quorate
