#include "engines/sqlite/write/transaction_runner.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <ctime>
#include <functional>
#include <span>
#include <string>

#include "core/data/turn_step.hpp"
#include "core/sql/sql_lexer.hpp"
#include "core/util/ascii.hpp"
#include "engines/common/repetition.hpp"
#include "engines/common/row_count.hpp"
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

bool creates_virtual_table(std::string_view sql) {
  SqlLexer lexer(sql);
  SqlToken verb = lexer.next();
  while (verb.is(";")) verb = lexer.next();
  return verb.is("CREATE") && lexer.next().is("VIRTUAL");
}

// Returns the CPU time of this thread. On a busy machine, a short transaction may take a long time,
// but it is still short.
std::chrono::microseconds processor_time() {
  timespec time{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::microseconds(time.tv_nsec / 1'000);
}

}  // namespace

TransactionRunner::TransactionRunner(Connection& connection, PageCopy& copy, BatchHistory& history)
    : connection_(connection),
      copy_(copy),
      recorder_(connection.database(), history),
      rows_(connection.database(), recorder_),
      session_(connection),
      schema_memory_(connection.handle()),
      savepoint_(connection.database(), "SAVEPOINT _cluster_transaction"),
      release_(connection.database(), "RELEASE _cluster_transaction"),
      roll_back_to_(connection.database(), "ROLLBACK TO _cluster_transaction"),
      roll_back_(connection.database(), "ROLLBACK"),
      settle_(connection.database(), "SAVEPOINT _cluster_settle"),
      settled_(connection.database(), "RELEASE _cluster_settle"),
      read_cookie_(connection.handle(), "PRAGMA main.schema_version") {
  install_functions(connection.handle(), context_);
  install_repeatable_functions(connection.handle());
  look_for_virtual_tables();
}

void TransactionRunner::note_other_sql() {
  recorder_.forget_schema();
  schema_memory_.forget();
  are_statements_stale_ = true;
  look_for_virtual_tables();
}

void TransactionRunner::look_for_virtual_tables() {
  if (has_virtual_tables_) return;
  const char* sql = "SELECT count(*) FROM main.sqlite_master WHERE type = 'table' AND rootpage = 0";
  has_virtual_tables_ = connection_.database().execAndGet(sql).getInt() > 0;
}

bool TransactionRunner::is_ended() const {
  return sqlite3_get_autocommit(connection_.handle()) != 0;
}

void TransactionRunner::begin() {
  sqlite3_set_last_insert_rowid(connection_.handle(), 0);
  context_.changes_before = sqlite3_total_changes64(connection_.handle());
  rows_.begin_transaction();
  recorder_.begin_transaction();
  inserted_before_undone_.reset();
  staged_.reset();
}

void TransactionRunner::keep(const Transaction& transaction) {
  rows_.keep_transaction();
  recorder_.keep_transaction(transaction);
}

void TransactionRunner::begin_batch() {
  // The last batch may have been rolled back.
  are_statements_stale_ |= std::exchange(definitions_before_batch_, definitions_) != definitions_;
  has_committed_ = false;
  rows_.take_summary();
  recorder_.begin_batch();
}

// Creates a savepoint, which makes virtual tables write what they hold back. That then cannot
// fail at commit.
void TransactionRunner::settle() {
  if (!has_virtual_tables_) return;
  run_once(settle_);
  run_once(settled_);
}

Result<TransactionResult> TransactionRunner::run(const Transaction& transaction,
                                                 const PrepareLimits& limits, std::size_t place,
                                                 bool in_savepoint) {
  if (is_continuation(transaction)) return fail(transaction_not_open());
  const std::uint64_t definitions_before = definitions_;
  const Mark mark = in_savepoint ? set_savepoint() : Mark{};
  begin();
  session_.begin(transaction);
  Result<TransactionResult> result =
      run_guarded(transaction, {.end = transaction.statements.size()}, limits, place);
  statements_.settle();
  const bool is_changed = session_.is_changed();
  has_committed_ |= is_changed;
  const bool is_kept = result && !is_only_tried(transaction);
  if (is_kept) keep(transaction);
  if (is_ended()) return result;
  if (is_kept) {
    if (in_savepoint && !is_changed) run_once(release_);
    return result;
  }
  are_statements_stale_ |= definitions_ != definitions_before;
  if (in_savepoint) undo(mark, result, is_changed);
  return result;
}

Result<TransactionResult> TransactionRunner::run_step(const Transaction& step,
                                                      const PrepareLimits& limits) {
  const bool is_tried = is_only_tried(step);
  const Part fresh{.begin = first_new(step), .end = step.statements.size()};
  const auto run_part = [&](Part part) {
    Result<TransactionResult> done = run_guarded(step, part, limits, 0);
    statements_.settle();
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
  if (!has_virtual_tables_) return 0;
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
    Result<TransactionResult> done = run_statements(transaction, part, limits);
    if (done) settle();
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
    const std::uint64_t definitions_before = definitions_;
    const Statement& statement = transaction.statements[i];
    session_.before_statement();
    errno = 0;
    Result<StatementResult> done = run_undoable(statement, transaction, limits, budget);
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
    if (definitions_ != definitions_before && to_lower(statement.sql).contains("_cluster"))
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
  if (auto ended = is_only_tried(transaction) ? Result<void>() : session_.finish(transaction);
      !ended)
    return fail(ended);
  result.memory = budget.take_memory();
  return result;
}

// One that has failed before must change nothing this time, either. SQLite itself undoes what one
// run of a statement has done, but neither several runs nor one with an unexpected number of rows.
Result<StatementResult> TransactionRunner::run_undoable(const Statement& statement,
                                                        const Transaction& transaction,
                                                        const PrepareLimits& limits,
                                                        ResultBudget& budget) {
  const RepeatableRun repeatable(statement.repetition);
  const bool is_undone =
      statement.repetition && statement.repetition->has_failed &&
      (inserted_before_undone_ || kind_of(statement.sql) != StatementKind::other);
  if (!is_undone) return run_recorded(statement, transaction, limits, budget);
  if (!inserted_before_undone_) {
    run_once(settle_);
    rows_before_undone_ = rows_.mark();
    inserted_before_undone_ = sqlite3_last_insert_rowid(connection_.handle());
  }
  Result<StatementResult> result = run_recorded(statement, transaction, limits, budget);
  if (result && statement.repetition->is_undone_with_next()) return result;
  sqlite3_set_last_insert_rowid(connection_.handle(), *std::exchange(inserted_before_undone_, {}));
  if (!is_ended()) {
    sqlite3_exec(connection_.handle(), "ROLLBACK TO _cluster_settle", nullptr, nullptr, nullptr);
    run_once(settled_);
  }
  rows_.go_back_to(rows_before_undone_);
  return result;
}

Result<StatementResult> TransactionRunner::run_recorded(const Statement& statement,
                                                        const Transaction& transaction,
                                                        const PrepareLimits& limits,
                                                        ResultBudget& budget) {
  const std::uint64_t before = recorder_.begin_statement();
  const std::uint64_t definitions_before = definitions_;
  Result<StatementResult> result =
      transaction.is_command
          ? run_command(statement, {.connection = connection_,
                                    .batch = recorder_.history(),
                                    .stored = copy_.history().store(),
                                    .rights = transaction.rights,
                                    .budget = budget,
                                    .staged = staged_,
                                    .is_applications = application_indexes_.has_value()})
          : run_statement(statement, transaction.rights, limits, budget);
  if (result) {
    recorder_.end_statement(statement.sql, definitions_ != definitions_before);
    rows_.follow_savepoints(statement.sql);
  } else {
    recorder_.go_back_to(before);
  }
  return result;
}

void TransactionRunner::forget_stale_statements() {
  are_statements_stale_ |= session_.take_stale();
  if (!std::exchange(are_statements_stale_, false)) return;
  statements_.clear();
  if (application_indexes_) application_indexes_->forget_schema();
}

// The statement runs with the permissions that it was checked for last.
Result<void> TransactionRunner::check_permitted(const Statement& statement,
                                                CompiledStatement& client,
                                                const SharedValue<Rights>& rights) {
  const Result<void> is_kept =
      application_indexes_
          ? application_indexes_->check(connection_.database(), client, statement.sql)
          : Result<void>();
  const Result<void> permitted = client.check_rights(rights);
  return permitted ? is_kept : permitted;
}

Result<StatementResult> TransactionRunner::run_statement(const Statement& statement,
                                                         const SharedValue<Rights>& rights,
                                                         const PrepareLimits& limits,
                                                         ResultBudget& budget) {
  forget_stale_statements();
  const std::int64_t inserted_before = sqlite3_last_insert_rowid(connection_.handle());
  if (statements_.find(statement.sql) == nullptr) {
    const Result<bool> has_run = session_.try_run(statement.sql, rights);
    if (!has_run) return fail(has_run);
    if (*has_run) {
      sqlite3_set_last_insert_rowid(connection_.handle(), inserted_before);
      if (is_vacuum(statement.sql)) rows_.note_definition("VACUUM");
      // It may vacuum, which renumbers sqlite_schema.
      if (const auto pragma = pragma_of(statement.sql); pragma && pragma->name == "auto_vacuum")
        recorder_.forget_schema();
      if (const auto table = dumped_virtual_table_of(statement.sql)) {
        if (limits.definitions) return std::unexpected(*limits.definitions);
        ++definitions_;
        rows_.note_definition(table->definition);
        has_virtual_tables_ = true;
      }
      return StatementResult{.last_insert_id = inserted_before};
    }
  }
  const Result<CompiledStatement*> compiled = statements_.get(connection_, statement.sql);
  if (!compiled) return fail(compiled);
  CompiledStatement& client = **compiled;
  if (auto permitted = check_permitted(statement, client, rights); !permitted)
    return fail(permitted);
  rows_.begin_statement();
  // ROLLBACK TO may bring back another schema.
  are_statements_stale_ |= client.kind() == StatementKind::other;
  if (client.is_definition()) {
    if (limits.definitions) return std::unexpected(*limits.definitions);
    if (!client.drops().empty()) {
      if (auto free = session_.before_drop(client.drops()); !free) return fail(free);
    }
    schema_memory_.before_definition(statement.sql);
    settle();
    ++definitions_;
    are_statements_stale_ = true;
  }
  StatementResult result;
  {
    const StatementRun run(client);
    if (!statement.rows.empty()) {
      if (auto done = run_rows(statement, client, budget, result); !done) return fail(done);
    } else {
      if (auto bound = client.bind(statement.parameters); !bound) return fail(bound);
      if (auto done = run_bound(statement, client, budget, result); !done) return fail(done);
    }
    result.columns = client.names().columns;
    result.types = client.names().types;
    if (auto added = budget.add(result.columns); !added) return fail(added);
  }
  if (auto mended = rows_.end_statement(); !mended) return fail(mended);
  // A new virtual table inserts rows of its own.
  if (client.is_definition()) sqlite3_set_last_insert_rowid(connection_.handle(), inserted_before);
  result.last_insert_id = sqlite3_last_insert_rowid(connection_.handle());
  if (client.is_definition()) {
    if (auto fits = after_definition(statement); !fits) return fail(fits);
  }
  return result;
}

Result<void> TransactionRunner::run_bound(const Statement& statement, CompiledStatement& client,
                                          ResultBudget& budget, StatementResult& result) {
  const std::int64_t total_before = sqlite3_total_changes64(connection_.handle());
  std::int64_t returned = 0;
  for (;; ++returned) {
    const Result<bool> has_row = client.step(connection_);
    if (!has_row) return fail(has_row);
    if (!*has_row) break;
    Result<Row> row = client.row(budget);
    if (!row) return fail(row);
    result.rows.push_back(std::move(*row));
    if (auto added = budget.add(result.rows.back()); !added) return added;
  }
  const bool changes_rows =
      client.kind() != StatementKind::read && client.kind() != StatementKind::other;
  std::int64_t changed = changes_rows ? sqlite3_changes64(connection_.handle()) : 0;
  // A view has no rows of its own. What counts is what its INSTEAD OF triggers have changed.
  if (changes_rows && client.changes_view())
    changed = sqlite3_total_changes64(connection_.handle()) - total_before;
  result.rows_affected += changed;
  const StatementKind kind = client.kind();
  const bool looks_for_rows = kind == StatementKind::update || kind == StatementKind::remove;
  return check_row_count(statement, looks_for_rows,
                         kind == StatementKind::read ? returned : changed);
}

Result<void> TransactionRunner::run_rows(const Statement& statement, CompiledStatement& client,
                                         ResultBudget& budget, StatementResult& result) {
  if (client.kind() == StatementKind::other) return takes_no_rows();
  const Result<std::vector<std::size_t>> places = client.match(statement.rows);
  if (!places) return fail(places);
  ParameterRowsReader reader(statement.rows);
  for (std::size_t i = 0; reader.next(); ++i) {
    Result<void> done = client.bind_row(reader.row(), *places);
    if (done) done = run_bound(statement, client, budget, result);
    if (!done) {
      done.error().params_index = i;
      return done;
    }
    client.rewind();
  }
  return {};
}

Result<void> TransactionRunner::after_definition(const Statement& statement) {
  if (auto fits = check_compilable(connection_.database(), connection_.guard(), statement.sql);
      !fits)
    return fits;
  rows_.note_definition(statement.sql);
  if (creates_virtual_table(statement.sql)) look_for_virtual_tables();
  return schema_memory_.after_definition();
}

}  // namespace quorate
