#include <algorithm>
#include <thread>
#include <utility>

#include "base/util/backoff.hpp"
#include "core/coordinator/shared_database_impl.hpp"
#include "core/runtime/task_end.hpp"

namespace quorate {
namespace {

// Grows with each attempt, so that transactions that change the same rows drift apart.
constexpr Backoff<> kSharedWriteBackoff{.first = std::chrono::milliseconds(2),
                                        .longest = std::chrono::milliseconds(200)};
constexpr std::chrono::milliseconds kSweepTime{50};
constexpr std::chrono::seconds kLookTime{2};
// A pooler without a server does not refuse a query, but lets it wait for minutes.
constexpr std::chrono::seconds kLookPatience{4};
// A standby may have to be asked what it has applied.
constexpr std::chrono::milliseconds kStandbyReportTime{200};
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
  if (refusal) {
    doubt_if_open(pending, *refusal);
    return pending.done(fail(std::move(*refusal)));
  }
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
  if (!receipt) doubt_if_open(pending, receipt.error());
  ++(receipt ? decided : refused[static_cast<std::size_t>(receipt.error().code)]);
  std::exchange(pending.done, nullptr)(std::move(receipt));
  const std::lock_guard lock(queue_mutex);
  if (--outstanding == 0) all_answered.notify_all();
}

// Each client's transaction is one of the database. Several in one would cost less, but settings,
// temporary tables and deferred constraints last until its end, and would reach other clients.
void SharedDatabase::Impl::run(Pending pending) {
  if (is_step(pending.transaction)) return run_step(std::move(pending));
  std::chrono::milliseconds pause = kSharedWriteBackoff.first;
  // Most keys are new, and the commit fails if one is not.
  bool looks_up_key = has_many_rows(pending.transaction);
  while (true) {
    Result<std::unique_ptr<StorageEngine>> session = borrow_session();
    pending.is_key_free = false;
    pending.refusal.reset();
    auto [receipt, is_final] =
        session ? try_once(**session, pending, looks_up_key) : Attempt{.receipt = fail(session)};
    looks_up_key = true;
    if (session) give_back(std::move(*session));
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
  for (Pending& pending : expired) answer(pending, fail(pending.refusal.value_or(late())));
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
  {
    const std::lock_guard lock(servers_mutex);
    look_due = std::chrono::steady_clock::now() + kLookPatience;
  }
  auto found = streaming->list_servers();
  note(streaming->get_version());
  auto missing = found && options.mode ? options.mode->find_missing() : std::vector<std::string>();
  const Deadline now = std::chrono::steady_clock::now();
  const Result<void> admitted =
      found && options.mode
          ? options.mode->admit(options.mode->mode(), now, now + kStandbyReportTime)
          : Result<void>();
  const std::lock_guard lock(servers_mutex);
  look_due = Deadline::max();
  missing_servers = std::move(missing);
  shortfall = admitted ? "" : admitted.error().message;
  health = found ? Result<void>() : fail(found);
  if (found) servers = std::move(*found);
  if (!found) std::erase_if(servers, [](const DatabaseServer& server) { return server.is_leader; });
}

}  // namespace quorate
