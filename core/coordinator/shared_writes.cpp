#include "core/coordinator/shared_writes.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "base/util/backoff.hpp"
#include "base/util/error_reason.hpp"
#include "core/runtime/task_end.hpp"

namespace quorate {
namespace {

// Grows with each attempt, so that transactions that change the same rows drift apart.
constexpr Backoff<> kSharedWriteBackoff{.first = std::chrono::milliseconds(2),
                                        .longest = std::chrono::milliseconds(200)};
// Between two attempts to get a session.
constexpr std::chrono::milliseconds kSessionPause{5};

// Running these twice takes longer than looking up the key.
bool has_many_rows(const Transaction& transaction) {
  return std::ranges::any_of(transaction.statements,
                             [](const Statement& statement) { return !statement.rows.empty(); });
}

// An earlier request with the same key may have been applied, or may still be.
void doubt_if_open(const SharedWrites::Pending& pending, Error& error) {
  if (pending.transaction.key && !pending.is_key_free && is_retryable(error.code))
    allow_for_earlier_attempt(error);
}

}  // namespace

void SharedWrites::submit(Pending pending) {
  MutexLock lock(mutex_);
  if (!is_stopping_ && queue_.size() < options_.limits.queue_transactions) {
    ++outstanding_;
    queue_.push_back(std::move(pending));
    lock.unlock();
    return writers_.post([this] { write_next(); });
  }
  Error refusal =
      is_stopping_ ? Error{.code = ErrorCode::shutting_down, .message = "The process is stopping."}
                   : Error{.code = ErrorCode::overloaded,
                           .message = "Too many transactions are waiting. Retry shortly."};
  lock.unlock();
  doubt_if_open(pending, refusal);
  pending.done(fail(std::move(refusal)));
}

void SharedWrites::write_next() {
  std::optional<Pending> next;
  {
    const MutexLock lock(mutex_);
    if (queue_.empty()) return;
    next = std::move(queue_.front());
    queue_.pop_front();
  }
  run(std::move(*next));
}

void SharedWrites::answer(Pending& pending, Result<WriteReceipt> receipt) {
  if (!receipt) doubt_if_open(pending, receipt.error());
  ++(receipt ? decided_ : refused_[static_cast<std::size_t>(receipt.error().code)]);
  std::exchange(pending.done, nullptr)(std::move(receipt));
  const MutexLock lock(mutex_);
  if (--outstanding_ == 0) all_answered_.notify_all();
}

// Each client's transaction is one of the database. Several in one would cost less, but settings,
// temporary tables and deferred constraints last until its end, and would reach other clients.
void SharedWrites::run(Pending pending) {
  if (is_step(pending.transaction)) return run_step(std::move(pending));
  std::chrono::milliseconds pause = kSharedWriteBackoff.first;
  // Most keys are new, and the commit fails if one is not.
  bool looks_up_key = has_many_rows(pending.transaction);
  while (true) {
    Result<std::unique_ptr<StorageEngine>> session = pool_.borrow_session();
    pending.is_key_free = false;
    pending.refusal.reset();
    auto [receipt, is_final] = session ? attempts_.try_once(**session, pending, looks_up_key)
                                       : SharedAttempts::Attempt{.receipt = fail(session)};
    looks_up_key = true;
    if (session) pool_.give_back(std::move(*session));
    // If it may have been committed, it must not run again.
    const bool may_run_again = !receipt && !is_final &&
                               receipt.error().outcome == Outcome::not_applied &&
                               is_retryable(receipt.error().code) &&
                               pending.deadline > std::chrono::steady_clock::now() + pause;
    if (!may_run_again) return answer(pending, std::move(receipt));
    if (must_task_end()) return run_later(std::move(pending));
    std::this_thread::sleep_for(pause);
    pause = kSharedWriteBackoff.after(pause);
  }
}

void SharedWrites::run_later(Pending pending) {
  const MutexLock lock(mutex_);
  postponed_.push_back(std::move(pending));
  if (retrying_ >= options_.sessions / 2) return;
  ++retrying_;
  writers_.post([this] { retry_next(); });
}

void SharedWrites::retry_next() {
  const MutexLock lock(mutex_);
  if (!postponed_.empty()) {
    Pending next = std::move(postponed_.front());
    postponed_.pop_front();
    const MutexUnlock unlocked(mutex_);
    run(std::move(next));
  }
  if (postponed_.empty())
    --retrying_;
  else
    writers_.post([this] { retry_next(); });
}

// Each transaction over several requests is one of the database, in a session of its own, so many
// can be open at once.
void SharedWrites::run_step(Pending pending) {
  Result<std::unique_ptr<OpenSessions::Open>> open = open_sessions_.borrow(pending.transaction);
  if (!open) {
    if (pending.deadline <= std::chrono::steady_clock::now() + 4 * kSessionPause)
      return answer(pending, fail(open));
    std::this_thread::sleep_for(kSessionPause);
    return run_later(std::move(pending));
  }
  std::optional<Result<WriteReceipt>> receipt = attempts_.try_step(**open, pending);
  std::unique_ptr<StorageEngine>& session = (*open)->session;
  if (!session || !session->has_open_turn()) {
    if (session) pool_.give_back(std::move(session));
    open->reset();
  }
  // Before the answer, after which the next step may come.
  open_sessions_.give_back(pending.transaction, std::move(*open));
  receipt ? answer(pending, std::move(*receipt)) : run_later(std::move(pending));
}

void SharedWrites::sweep(Deadline now) {
  std::vector<Pending> expired;
  {
    const MutexLock lock(mutex_);
    for (auto* waiting : {&queue_, &postponed_}) {
      for (Pending& pending : *waiting) {
        if (pending.deadline <= now) expired.push_back(std::move(pending));
      }
      std::erase_if(*waiting, [](const Pending& pending) { return !pending.done; });
    }
  }
  for (Pending& pending : expired)
    answer(pending, fail(pending.refusal.value_or(undecided_in_time())));
  open_sessions_.close_idle(now);
}

bool SharedWrites::drain(Deadline deadline) {
  const MutexLock lock(mutex_);
  is_stopping_ = true;
  while (outstanding_ != 0 && all_answered_.wait_until(mutex_, deadline)) {
  }
  return outstanding_ == 0;
}

CoreCounts SharedWrites::counts() const {
  CoreCounts counts{.decided = decided_};
  for (std::size_t i = 0; i < kErrorCodes; ++i) counts.refused[i] = refused_[i];
  return counts;
}

}  // namespace quorate
