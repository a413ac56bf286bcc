#include "engines/sqlite/write/transaction_runner.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <ctime>
#include <functional>
#include <span>
#include <string>

#include "base/util/ascii.hpp"
#include "core/data/series.hpp"
#include "core/data/write_lock_steps.hpp"
#include "engines/common/repetition.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/functions/repeatable.hpp"
#include "engines/sqlite/schema/dumped_virtual_table.hpp"
#include "engines/sqlite/schema/schema.hpp"
#include "engines/sqlite/write/definition_checks.hpp"
#include "engines/sqlite/write/draft_space.hpp"

namespace quorate {
namespace {

Deadline deadline_after(Deadline begin, std::chrono::microseconds time) {
  return time == std::chrono::microseconds::max() ? Deadline::max() : begin + time;
}

constexpr std::chrono::milliseconds kLargeTransactionTime{20};

// Returns the CPU time of this thread. On a busy machine, a short transaction may take a long time,
// but it is still short.
std::chrono::microseconds processor_time() {
  timespec time{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::microseconds(time.tv_nsec / 1'000);
}

}  // namespace

TransactionRunner::TransactionRunner(Connection& connection, pages::PageCopy& copy,
                                     BatchHistory& history)
    : connection_(connection),
      recorder_(connection.database(), history),
      rows_(connection.database(), recorder_),
      session_(connection),
      savepoint_(connection.database(), "SAVEPOINT _cluster_transaction"),
      release_(connection.database(), "RELEASE _cluster_transaction"),
      roll_back_to_(connection.database(), "ROLLBACK TO _cluster_transaction"),
      roll_back_(connection.database(), "ROLLBACK"),
      read_cookie_(connection.handle(), "PRAGMA main.schema_version"),
      executor_(connection, copy, recorder_, rows_, session_),
      kept_results_(copy) {
  install_repeatable_functions(connection.handle());
  executor_.look_for_virtual_tables();
}

void TransactionRunner::note_other_sql() {
  recorder_.forget_schema();
  executor_.forget_schema();
}

bool TransactionRunner::is_ended() const {
  return sqlite3_get_autocommit(connection_.handle()) != 0;
}

void TransactionRunner::begin() {
  connection_.counters().begin(connection_.handle());
  rows_.begin_transaction();
  recorder_.begin_transaction();
  executor_.begin_transaction();
}

void TransactionRunner::keep(const Transaction& transaction) {
  rows_.keep_transaction(transaction.user);
  recorder_.keep_transaction(transaction);
}

void TransactionRunner::begin_batch() {
  // The last batch may have been rolled back.
  executor_.note_rollback(std::exchange(definitions_before_batch_, executor_.definitions()));
  has_committed_ = false;
  rows_.take_summary();
  recorder_.begin_batch();
  kept_results_.begin_batch();
}

Result<TransactionResult> TransactionRunner::run(const Transaction& transaction,
                                                 const PrepareLimits& limits, std::size_t place,
                                                 bool in_savepoint) {
  if (is_continuation(transaction)) return fail(transaction_not_open());
  const std::uint64_t definitions_before = executor_.definitions();
  const Mark mark = in_savepoint ? set_savepoint() : Mark{};
  begin();
  session_.begin(transaction);
  Result<TransactionResult> result =
      run_guarded(transaction, {.end = transaction.statements.size()}, limits, place);
  executor_.trim_cache();
  const bool is_changed = session_.is_changed();
  has_committed_ |= is_changed;
  const bool is_kept = result && !is_only_tried(transaction);
  if (is_kept && !transaction.is_series) keep(transaction);
  // What it has kept for the history goes only with the whole batch.
  if (!is_kept && transaction.is_series && !is_ended()) run_once(roll_back_);
  if (is_ended()) return result;
  if (is_kept) {
    if (in_savepoint && !is_changed) run_once(release_);
    return result;
  }
  executor_.note_rollback(definitions_before);
  if (in_savepoint) undo(mark, result, is_changed);
  return result;
}

Result<TransactionResult> TransactionRunner::run_step(const Transaction& step,
                                                      const PrepareLimits& limits) {
  const bool is_tried = is_only_tried(step);
  const Part fresh{.begin = first_new(step), .end = step.statements.size()};
  const auto run_part = [&](Part part) {
    Result<TransactionResult> done = run_guarded(step, part, limits, 0);
    executor_.trim_cache();
    has_committed_ |= session_.is_changed();
    return done;
  };
  const auto end_with = [this](Result<TransactionResult> failure) {
    if (!is_ended()) run_once(roll_back_);
    return failure;
  };
  const bool goes_on = is_continuation(step);
  if (!goes_on) {
    begin();
    session_.begin(step);
  }
  if (!is_tried) {
    Result<TransactionResult> result = run_part({.end = fresh.end});
    if (!result) return end_with(std::move(result));
    keep(step);
    return result;
  }
  if (!goes_on && fresh.begin != 0) {
    if (auto replayed = run_part({.end = fresh.begin}); !replayed)
      return end_with(std::move(replayed));
  }
  // Releasing a savepoint would release the client's own, and going back to it restores no setting.
  const bool is_undoable =
      !step.is_load && std::ranges::none_of(std::span(step.statements).subspan(fresh.begin),
                                            [](const Statement& each) {
                                              return kind_of(each.sql) == StatementKind::other;
                                            });
  const Mark mark = is_undoable ? set_savepoint() : Mark{};
  const std::int64_t inserted_before = sqlite3_last_insert_rowid(connection_.handle());
  Result<TransactionResult> result = run_part(fresh);
  if (result) {
    if (is_undoable) run_once(release_);
    return result;
  }
  if (!is_undoable || is_ended()) return end_with(std::move(result));
  // What earlier steps have changed about the session stays, like their savepoints.
  const auto may_change_session = [](const Statement& each) {
    return pragma_of(each.sql) || dumped_virtual_table_of(each.sql);
  };
  undo(mark, result,
       session_.is_changed() && std::ranges::any_of(std::span(step.statements).subspan(fresh.begin),
                                                    may_change_session));
  sqlite3_set_last_insert_rowid(connection_.handle(), inserted_before);
  return result;
}

TransactionRunner::Mark TransactionRunner::set_savepoint() {
  const Deadline time = std::chrono::steady_clock::now();
  run_once(savepoint_);
  return {.time = time, .cookie = schema_cookie(), .rows = rows_.mark()};
}

// Virtual tables in use do not notice that the schema returns to a savepoint, and later look for
// tables that are gone. After it has reported damage, SQLite refuses all further writes. And what
// a large transaction has written to free pages would stay there, and reach the log.
void TransactionRunner::undo(const Mark& mark, const Result<TransactionResult>& result,
                             bool has_changed_session) {
  const bool is_large =
      rows_.has_written() && std::chrono::steady_clock::now() - mark.time > kLargeTransactionTime;
  const bool is_savepoint_enough = !has_changed_session &&
                                   (result || result.error().code != ErrorCode::corrupt) &&
                                   !is_large && schema_cookie() == mark.cookie;
  run_once(is_savepoint_enough ? roll_back_to_ : roll_back_);
  if (is_savepoint_enough) run_once(release_);
  rows_.go_back_to(mark.rows);
}

// Returns 0 if there are no virtual tables, which alone change the schema without a definition.
std::int64_t TransactionRunner::schema_cookie() {
  if (!executor_.has_virtual_tables()) return 0;
  read_cookie_.step();
  const std::int64_t cookie = sqlite3_column_int64(read_cookie_.handle(), 0);
  read_cookie_.reset();
  return cookie + 1;
}

Result<TransactionResult> TransactionRunner::run_guarded(const Transaction& transaction, Part part,
                                                         const PrepareLimits& limits,
                                                         std::size_t place) {
  // Reading the CPU time is expensive, and not needed in the first millisecond. The CPU time until
  // the first reading is at most the time that has passed, and at most what the whole batch has
  // used.
  const auto begin = std::chrono::steady_clock::now();
  if (place == 0) batch_began_ = processor_time();
  std::optional<std::chrono::microseconds> began;
  const auto ask = [this, &limits, place, begin, &began] {
    const auto passed = std::chrono::duration_cast<std::chrono::microseconds>(
        std::chrono::steady_clock::now() - begin);
    if (passed < std::chrono::milliseconds(1)) return limits.stop(place, {});
    const std::chrono::microseconds now = processor_time();
    if (!began) began = std::max(batch_began_, now - passed);
    return limits.stop(place, now - *began);
  };
  RequestLimits request{
      .deadline = deadline_after(
          begin, std::min(limits.statement_time, statement_time(transaction.rights))),
      .memory_bytes = limits.memory_bytes};
  if (limits.stop) request.stop = std::cref(ask);
  RequestGuard& guard = connection_.guard();
  const GuardedRequest guarded_request(guard, std::move(request));
  if (guard.is_over_throttled()) return std::unexpected(*guard.refusal());
  // An error in Quorate's own SQL fails only this transaction, unless the database itself has
  // failed.
  Result<TransactionResult> result = guarded([&] {
    Result<TransactionResult> done = transaction.is_series
                                         ? run_series(transaction, limits)
                                         : run_statements(transaction, part, limits);
    if (done) executor_.settle();
    // SQLite does not check the guard while it writes one large value.
    guard.is_over_throttled();
    return done;
  });
  if (!guard.refusal()) return result;
  // SQLite reports a stop by the guard in many ways, and sometimes not at all.
  Error error = *guard.refusal();
  if (!result) error.statement = result.error().statement;
  return fail(std::move(error));
}

// Each row takes the way of a transaction that is sent alone, so no SQL can tell the difference.
Result<TransactionResult> TransactionRunner::run_series(const Transaction& series,
                                                        const PrepareLimits& limits) {
  Transaction one = series;
  one.is_series = false;
  Statement& statement = one.statements.front();
  const ParameterRows rows = std::exchange(statement.rows, {});
  statement.parameters = rows.places();
  TransactionResult all;
  all.statements.reserve(rows.count());
  for (ParameterRowsReader reader(rows); reader.next();) {
    set_values(statement.parameters, reader.row());
    one.id.resize(series.id.size());
    one.id.append(".").append(std::to_string(all.statements.size() + 1));
    begin();
    session_.begin(one);
    Result<TransactionResult> done = run_statements(one, {.end = 1}, limits);
    if (!done) return done;
    if (!done->statements.front().columns.empty() || session_.is_changed())
      return fail(ErrorCode::not_supported, "A series can only write rows.");
    executor_.settle();
    keep(one);
    all.statements.push_back(std::move(done->statements.front()));
  }
  return all;
}

Result<TransactionResult> TransactionRunner::run_statements(const Transaction& transaction,
                                                            Part part,
                                                            const PrepareLimits& limits) {
  ResultBudget budget(limits.max_rows, limits.bytes_for(transaction));
  TransactionResult result;
  const std::size_t first = first_number(transaction);
  result.statements.reserve(first + part.end);
  result.statements.resize(first + part.begin);
  std::optional<std::size_t> first_deferred;
  std::optional<std::size_t> last_definition;
  for (std::size_t i = part.begin; i < part.end; ++i) {
    const std::uint64_t definitions_before = executor_.definitions();
    const Statement& statement = transaction.statements[i];
    session_.before_statement();
    errno = 0;
    Result<StatementResult> done = executor_.run(statement, transaction, limits, budget);
    session_.after_statement();
    if (!done && done.error().code == ErrorCode::corrupt) return fail(done);
    // After OR ROLLBACK and its like, nothing is left of the transaction. It must not go on, even
    // if it has seen this failure before: what follows would be committed by itself.
    if (!is_ended()) done = check_repetition(statement, std::move(done));
    if (!done) {
      Error error = std::move(done.error());
      if (error.code == ErrorCode::disk_full && has_room(connection_.handle(), limits))
        error = {.code = ErrorCode::constraint_failed,
                 .message = "An AUTOINCREMENT table has no row id left."};
      error.statement = first + i;
      return fail(std::move(error));
    }
    result.statements.push_back(std::move(*done));
    if (executor_.definitions() != definitions_before &&
        to_lower(statement.sql).contains("_cluster"))
      last_definition = first + i;
    if (session_.check_deferred()) {
      first_deferred.reset();
    } else if (!first_deferred) {
      first_deferred = first + i;
    }
  }
  if (auto whole = is_only_tried(transaction) ? Result<void>() : session_.check_deferred();
      !whole) {
    whole.error().statement = first_deferred;
    return fail(whole);
  }
  // Check once, not after each definition, because it reads the whole schema.
  if (auto checked = last_definition ? check_cluster_names(connection_.database()) : Result<void>();
      !checked) {
    checked.error().statement = last_definition;
    return fail(checked);
  }
  if (auto kept = check_kept(transaction, result, limits); !kept) return fail(kept);
  if (auto kept = kept_results_.admit(transaction, result, limits); !kept) return fail(kept);
  if (auto ended = is_only_tried(transaction) ? Result<void>() : session_.finish(transaction);
      !ended)
    return fail(ended);
  result.memory = budget.take_memory();
  return result;
}

}  // namespace quorate
