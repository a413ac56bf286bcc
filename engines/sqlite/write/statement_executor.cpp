#include "engines/sqlite/write/statement_executor.hpp"

#include <sqlite3.h>

#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "engines/common/repetition.hpp"
#include "engines/common/row_count.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/functions/repeatable.hpp"
#include "engines/sqlite/schema/dumped_virtual_table.hpp"
#include "engines/sqlite/write/definition_checks.hpp"

namespace quorate {
namespace {

bool creates_virtual_table(std::string_view sql) {
  SqlLexer lexer(sql);
  const SqlToken verb = lexer.next_verb();
  return verb.is("CREATE") && lexer.next().is("VIRTUAL");
}

}  // namespace

StatementExecutor::StatementExecutor(Connection& connection, pages::PageCopy& copy,
                                     RowRecorder& recorder, RowWatch& rows, SessionState& session)
    : connection_(connection),
      copy_(copy),
      recorder_(recorder),
      rows_(rows),
      session_(session),
      schema_memory_(connection.handle()),
      settle_(connection.database(), "SAVEPOINT _cluster_settle"),
      settled_(connection.database(), "RELEASE _cluster_settle"),
      volume_writer_(connection.database(), copy, recorder.history(),
                     [&session](const std::string& sql) {
                       if (const Result<bool> done = session.try_run(sql, {}); !done)
                         throw ThrownError(done.error());
                     }) {}

void StatementExecutor::begin_transaction() {
  inserted_before_undone_.reset();
  quoted_names_.begin_transaction();
}

void StatementExecutor::forget_schema() {
  schema_memory_.forget();
  quoted_names_.forget();
  are_statements_stale_ = true;
  look_for_virtual_tables();
}

void StatementExecutor::look_for_virtual_tables() {
  if (has_virtual_tables_) return;
  const char* sql = "SELECT count(*) FROM main.sqlite_master WHERE type = 'table' AND rootpage = 0";
  has_virtual_tables_ = connection_.database().execAndGet(sql).getInt() > 0;
}

void StatementExecutor::settle() {
  if (!has_virtual_tables_) return;
  run_once(settle_);
  run_once(settled_);
}

// One that has failed before must change nothing this time, either. SQLite itself undoes what one
// run of a statement has done, but neither several runs nor one with an unexpected number of rows.
Result<StatementResult> StatementExecutor::run(const Statement& statement,
                                               const Transaction& transaction,
                                               const PrepareLimits& limits, ResultBudget& budget) {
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
  if (sqlite3_get_autocommit(connection_.handle()) == 0) {
    sqlite3_exec(connection_.handle(), "ROLLBACK TO _cluster_settle", nullptr, nullptr, nullptr);
    run_once(settled_);
  }
  rows_.go_back_to(rows_before_undone_);
  return result;
}

Result<StatementResult> StatementExecutor::run_recorded(const Statement& statement,
                                                        const Transaction& transaction,
                                                        const PrepareLimits& limits,
                                                        ResultBudget& budget) {
  const std::uint64_t before = recorder_.begin_statement();
  const std::uint64_t definitions_before = definitions_;
  Result<StatementResult> result =
      statement.command
          ? run_command(*statement.command, {.connection = connection_,
                                             .batch = recorder_.history(),
                                             .stored = copy_.history().store(),
                                             .rights = transaction.rights,
                                             .budget = budget,
                                             .volume_writer = volume_writer_,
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

void StatementExecutor::forget_stale_statements() {
  are_statements_stale_ |= session_.take_stale();
  if (!std::exchange(are_statements_stale_, false)) return;
  statements_.clear();
  if (application_indexes_) application_indexes_->forget_schema();
}

// The statement runs with the permissions that it was checked for last.
Result<void> StatementExecutor::check_permitted(const Statement& statement,
                                                CompiledStatement& client,
                                                const SharedValue<Rights>& rights) {
  const Result<void> is_kept =
      application_indexes_
          ? application_indexes_->check(connection_.database(), client, statement.sql)
          : Result<void>();
  const Result<void> permitted = client.check_rights(rights);
  return permitted ? is_kept : permitted;
}

Result<StatementResult> StatementExecutor::run_statement(const Statement& statement,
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
      return StatementResult{.last_insert_id = last_insert_id(connection_.handle())};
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
    if (!connection_.authorizer().loads_dump()) quoted_names_.before_definition(statement.sql);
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
  result.last_insert_id = last_insert_id(connection_.handle());
  if (client.is_definition()) {
    if (auto fits = after_definition(statement); !fits) return fail(fits);
    if (!connection_.authorizer().loads_dump()) {
      if (auto named = quoted_names_.after_definition(statement.sql); !named) return fail(named);
    }
  }
  return result;
}

Result<void> StatementExecutor::run_bound(const Statement& statement, CompiledStatement& client,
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
  connection_.counters().has_changes |= changes_rows;
  std::int64_t changed = changes_rows ? sqlite3_changes64(connection_.handle()) : 0;
  // A view has no rows of its own. What counts is what its INSTEAD OF triggers have changed.
  if (changes_rows && client.changes_view())
    changed = sqlite3_total_changes64(connection_.handle()) - total_before;
  result.rows_affected += changed;
  const StatementKind kind = client.kind();
  const bool looks_for_rows = kind == StatementKind::update || kind == StatementKind::remove;
  if (changes_rows && client.may_be_upsert()) {
    if (auto whole = check_upsert(statement, SqlDialect::sqlite, changed); !whole) return whole;
  }
  return check_row_count(statement, looks_for_rows,
                         kind == StatementKind::read ? returned : changed);
}

Result<void> StatementExecutor::run_rows(const Statement& statement, CompiledStatement& client,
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

Result<void> StatementExecutor::after_definition(const Statement& statement) {
  if (auto fits = check_compilable(connection_.database(), connection_.guard(), statement.sql);
      !fits)
    return fits;
  rows_.note_definition(statement.sql);
  if (creates_virtual_table(statement.sql)) look_for_virtual_tables();
  return schema_memory_.after_definition();
}

}  // namespace quorate
