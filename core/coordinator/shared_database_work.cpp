#include <algorithm>
#include <thread>
#include <utility>

#include "core/coordinator/shared_database_impl.hpp"
#include "core/coordinator/stored_key.hpp"
#include "core/runtime/task_end.hpp"
#include "core/wire/outcome_codec.hpp"

namespace quorate {
namespace {

// Grows with each attempt, so that transactions that change the same rows drift apart.
constexpr std::chrono::milliseconds kPause{2};
constexpr std::chrono::milliseconds kLongestPause{200};
constexpr std::chrono::milliseconds kSweepTime{50};
constexpr std::chrono::seconds kLookTime{2};
// Connections that nobody has used for this long are closed.
constexpr std::chrono::seconds kIdleTime{10};

Error late() {
  return {.code = ErrorCode::deadline_exceeded,
          .message = "The deadline passed before the transaction was decided."};
}

// Running these twice takes longer than looking up the key.
bool has_many_rows(const Transaction& transaction) {
  return std::ranges::any_of(transaction.statements,
                             [](const Statement& statement) { return !statement.rows.empty(); });
}

}  // namespace

// --- sessions ---

template <typename T>
std::unique_ptr<T> SharedDatabase::Impl::take(Idle<T>& idle) {
  const std::lock_guard lock(sessions_mutex);
  if (idle.empty()) return nullptr;
  std::unique_ptr<T> taken = std::move(idle.back().first);
  idle.pop_back();
  return taken;
}

Result<std::unique_ptr<StorageEngine>> SharedDatabase::Impl::borrow_session() {
  auto idle = take(idle_sessions);
  if (idle) return idle;
  return options.open();
}

void SharedDatabase::Impl::give_back(std::unique_ptr<StorageEngine> session) {
  note(session->get_version());
  const std::lock_guard lock(sessions_mutex);
  idle_sessions.emplace_back(std::move(session), std::chrono::steady_clock::now());
}

Result<std::unique_ptr<Reader>> SharedDatabase::Impl::borrow_reader() {
  auto idle = take(idle_readers);
  if (idle) return idle;
  return streaming->open_reader();
}

void SharedDatabase::Impl::give_back(std::unique_ptr<Reader> reader) {
  const std::lock_guard lock(sessions_mutex);
  idle_readers.emplace_back(std::move(reader), std::chrono::steady_clock::now());
}

// The last ones are used first, so those that are too many stay at the front.
template <typename T>
void SharedDatabase::Impl::close_idle(Idle<T>& idle) {
  Idle<T> closed;
  const Deadline long_ago = std::chrono::steady_clock::now() - kIdleTime;
  const std::lock_guard lock(sessions_mutex);
  while (!idle.empty() && idle.front().second < long_ago) {
    closed.push_back(std::move(idle.front()));
    idle.pop_front();
  }
}

void SharedDatabase::Impl::note(Position position) {
  std::uint64_t known = index;
  while (known < position.index && !index.compare_exchange_weak(known, position.index)) {
  }
  term = std::max<std::uint64_t>(term, position.term);
}

// --- writes ---

void SharedDatabase::Impl::submit(Pending pending) {
  std::optional<Error> refusal;
  {
    const std::lock_guard lock(queue_mutex);
    if (is_stopping)
      refusal = Error{.code = ErrorCode::shutting_down, .message = "The process is stopping."};
    else if (queue.size() >= options.limits.queue_transactions)
      refusal = Error{.code = ErrorCode::overloaded,
                      .message = "Too many transactions are waiting. Retry shortly."};
    if (!refusal) {
      ++outstanding;
      queue.push_back(std::move(pending));
    }
  }
  if (refusal) return pending.done(fail(std::move(*refusal)));
  writers.post([this] { write_next(); });
}

void SharedDatabase::Impl::write_next() {
  std::optional<Pending> next;
  {
    const std::lock_guard lock(queue_mutex);
    if (queue.empty()) return;
    next = std::move(queue.front());
    queue.pop_front();
  }
  run(std::move(*next));
}

void SharedDatabase::Impl::answer(Pending& pending, Result<WriteReceipt> receipt) {
  ++(receipt ? decided : refused[static_cast<std::size_t>(receipt.error().code)]);
  std::exchange(pending.done, nullptr)(std::move(receipt));
  const std::lock_guard lock(queue_mutex);
  if (--outstanding == 0) all_answered.notify_all();
}

// Each client's transaction is one of the database. Several in one would cost less, but settings,
// temporary tables and deferred constraints last until its end, and would reach other clients.
void SharedDatabase::Impl::run(Pending pending) {
  if (pending.transaction.turn != 0) return run_step(std::move(pending));
  std::chrono::milliseconds pause = kPause;
  // Most keys are new, and the commit fails if one is not.
  bool looks_up_key = has_many_rows(pending.transaction);
  while (true) {
    Result<std::unique_ptr<StorageEngine>> session = borrow_session();
    bool is_answered =
        session && std::exchange(looks_up_key, true) && answer_from_key(**session, pending);
    Result<void> done = session ? Result<void>() : fail(session);
    if (session && !is_answered) done = try_once(**session, pending);
    if (session) give_back(std::move(*session));
    if (!pending.done) return;
    // If it may have been committed, it must not run again.
    const bool may_run_again = done.error().outcome == Outcome::not_applied &&
                               is_retryable(done.error().code) &&
                               pending.deadline > std::chrono::steady_clock::now() + pause;
    if (!may_run_again) {
      // An earlier request with the same key may have been applied.
      if (pending.transaction.key && is_retryable(done.error().code))
        done.error().outcome = Outcome::unknown;
      return answer(pending, fail(done));
    }
    if (must_task_end()) return run_later(std::move(pending));
    std::this_thread::sleep_for(pause);
    pause = std::min(2 * pause, kLongestPause);
  }
}

void SharedDatabase::Impl::run_later(Pending pending) {
  const std::lock_guard lock(queue_mutex);
  postponed.push_back(std::move(pending));
  if (retrying >= options.sessions / 2) return;
  ++retrying;
  writers.post([this] { retry_next(); });
}

void SharedDatabase::Impl::retry_next() {
  std::unique_lock lock(queue_mutex);
  if (!postponed.empty()) {
    Pending next = std::move(postponed.front());
    postponed.pop_front();
    lock.unlock();
    run(std::move(next));
    lock.lock();
  }
  if (postponed.empty())
    --retrying;
  else
    writers.post([this] { retry_next(); });
}

PrepareLimits SharedDatabase::Impl::limits_for(const Pending& pending) const {
  const auto stop = [&pending](std::size_t, std::chrono::microseconds) -> std::optional<Error> {
    if (pending.deadline <= std::chrono::steady_clock::now()) return late();
    if (pending.is_abandoned && *pending.is_abandoned)
      return Error{.code = ErrorCode::deadline_exceeded, .message = "The client has left."};
    return std::nullopt;
  };
  return {.statement_time = options.limits.statement_time,
          .max_rows = options.limits.result_rows,
          .max_bytes = options.limits.result_bytes,
          .max_kept_bytes = options.limits.kept_result_bytes,
          .will_commit = true,
          .stop = stop};
}

std::optional<Result<WriteReceipt>> SharedDatabase::Impl::outcome_under_key(
    StorageEngine& session, const Transaction& transaction) const {
  if (!transaction.key) return std::nullopt;
  const IdempotencyKey& key = *transaction.key;
  const auto bytes = session.find_outcome(key.key);
  if (!bytes || !*bytes) return std::nullopt;
  Result<KeptOutcome> kept = decode_kept_outcome(**bytes);
  if (kept && kept->request != key.request) {
    kept = fail(ErrorCode::idempotency_key_reused,
                "The Idempotency-Key \"" + sent_key(key.key) + "\" was used for another request.");
  }
  if (kept) {
    kept->receipt.index = std::max<std::uint64_t>(index, session.get_version().index);
    kept->receipt.nodes = WriteNodes{.committed = {options.name}};
  }
  return kept ? Result<WriteReceipt>(std::move(kept->receipt)) : fail(kept);
}

// Answers the transaction if its key has an outcome already.
bool SharedDatabase::Impl::answer_from_key(StorageEngine& session, Pending& pending) {
  std::optional<Result<WriteReceipt>> known = outcome_under_key(session, pending.transaction);
  if (known) answer(pending, std::move(*known));
  return known.has_value();
}

// Answers it, unless nothing was committed and it may run again.
Result<void> SharedDatabase::Impl::try_once(StorageEngine& session, Pending& pending) {
  Batch batch;
  batch.push_back(std::move(pending.transaction));
  Result<BatchOutcome> outcome = session.prepare(batch, limits_for(pending));
  Transaction& transaction = pending.transaction = std::move(batch.front());
  if (!outcome) return fail(outcome);
  Result<TransactionResult>& result = outcome->transactions.front();
  if (!result) {
    session.rollback();
    if (must_task_end() && result.error().code == ErrorCode::overloaded) return fail(result);
    // Another request with the same key may have been first, and the reason for the failure.
    if (!answer_from_key(session, pending)) answer(pending, fail(result));
    return {};
  }
  Result<WriteReceipt> receipt = commit(session, transaction, std::move(*result));
  if (!receipt) return fail(receipt);
  answer(pending, std::move(receipt));
  return {};
}

Result<WriteReceipt> SharedDatabase::Impl::commit(StorageEngine& session,
                                                  const Transaction& transaction,
                                                  TransactionResult result) {
  std::vector<KeyedOutcome> kept;
  if (transaction.key) {
    const KeptOutcome what{.request = transaction.key->request,
                           .receipt = {.transaction_id = transaction.id, .result = result}};
    kept.push_back(
        {.key = transaction.key->key, .keep_us = transaction.key->keep_us, .bytes = encode(what)});
  }
  if (auto committed = session.commit(kept); !committed) return fail(committed);
  const Position position = session.get_version();
  note(position);
  return WriteReceipt{.transaction_id = transaction.id,
                      .index = position.index,
                      .term = position.term,
                      .result = std::move(result),
                      .nodes = WriteNodes{.committed = {options.name}}};
}

// All sessions may be waiting for a server.
void SharedDatabase::Impl::sweep() {
  const Deadline now = std::chrono::steady_clock::now();
  std::vector<Pending> expired;
  {
    const std::lock_guard lock(queue_mutex);
    for (auto* waiting : {&queue, &postponed}) {
      for (Pending& pending : *waiting) {
        if (pending.deadline <= now) expired.push_back(std::move(pending));
      }
      std::erase_if(*waiting, [](const Pending& pending) { return !pending.done; });
    }
  }
  for (Pending& pending : expired) answer(pending, fail(late()));
  pass_on_late_reads(now);
  end_expired_reads(now);
  streams->end_expired(to_us(now));
  open_sessions.close_idle(now);
  close_idle(idle_sessions);
  close_idle(idle_readers);
  readers.post_at(readers.now_us() + to_us(kSweepTime), [this] { sweep(); });
}

void SharedDatabase::Impl::watch() {
  look_at_servers();
  readers.post_at(readers.now_us() + to_us(kLookTime), [this] { watch(); });
}

void SharedDatabase::Impl::look_at_servers() {
  const std::lock_guard looking(look_mutex);
  auto found = streaming->list_servers();
  note(streaming->get_version());
  const std::lock_guard lock(servers_mutex);
  health = found ? Result<void>() : fail(found);
  if (found) servers = std::move(*found);
  if (!found) std::erase_if(servers, [](const DatabaseServer& server) { return server.is_leader; });
}

}  // namespace quorate
