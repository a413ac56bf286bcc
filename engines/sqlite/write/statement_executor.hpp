// Runs one statement or command of a client's transaction inside the open write transaction. It
// keeps the compiled statements, and what it knows about the schema.
//
// Threads: the connection's. Everything here may throw SQLite::Exception.
#pragma once

#include <SQLiteCpp/Statement.h>

#include <cstdint>
#include <memory>
#include <optional>

#include "core/storage/replicated_engine.hpp"
#include "engines/common/result_budget.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/pages/copy/page_copy.hpp"
#include "engines/sqlite/statement/statement_cache.hpp"
#include "engines/sqlite/write/application_indexes.hpp"
#include "engines/sqlite/write/command_runner.hpp"
#include "engines/sqlite/write/quoted_names.hpp"
#include "engines/sqlite/write/row_watch.hpp"
#include "engines/sqlite/write/schema_memory.hpp"
#include "engines/sqlite/write/session_state.hpp"

namespace quorate {

class StatementExecutor {
 public:
  // All must outlive it. Call look_for_virtual_tables() once the connection has its functions.
  StatementExecutor(Connection& connection, pages::PageCopy& copy, RowRecorder& recorder,
                    RowWatch& rows, SessionState& session);

  void begin_transaction();
  // After a failure, the caller must roll back: the statement may have done a part of its work.
  Result<StatementResult> run(const Statement& statement, const Transaction& transaction,
                              const PrepareLimits& limits, ResultBudget& budget);
  // Creates a savepoint, which makes virtual tables write what they hold back. That then cannot
  // fail at commit.
  void settle();
  // Drops a compiled statement that is too large to keep. Must follow each run of statements.
  void trim_cache() { statements_.settle(); }

  // Counts the statements that may have changed the schema.
  std::uint64_t definitions() const { return definitions_; }
  // Must be called when what has run since definitions() had this value may be rolled back.
  void note_rollback(std::uint64_t definitions_before) {
    are_statements_stale_ |= definitions_ != definitions_before;
  }
  // Must be called when anything other than run() may have changed the schema.
  void forget_schema();
  void look_for_virtual_tables();
  // Whether the database has virtual tables, or has had any since it was opened.
  bool has_virtual_tables() const { return has_virtual_tables_; }

  // Must be called if the database has kApplicationsSqlite.
  void keep_application_indexes() {
    if (!application_indexes_) application_indexes_.emplace();
  }

 private:
  Result<StatementResult> run_recorded(const Statement& statement, const Transaction& transaction,
                                       const PrepareLimits& limits, ResultBudget& budget);
  Result<StatementResult> run_statement(const Statement& statement,
                                        const SharedValue<Rights>& rights,
                                        const PrepareLimits& limits, ResultBudget& budget);
  void forget_stale_statements();
  Result<void> check_permitted(const Statement& statement, CompiledStatement& client,
                               const SharedValue<Rights>& rights);
  // Run the statement once with what is bound, or once for each of its rows of parameters. Both add
  // to `result`.
  Result<void> run_bound(const Statement& statement, CompiledStatement& client,
                         ResultBudget& budget, StatementResult& result);
  Result<void> run_rows(const Statement& statement, CompiledStatement& client, ResultBudget& budget,
                        StatementResult& result);
  Result<void> after_definition(const Statement& statement);

  Connection& connection_;
  pages::PageCopy& copy_;
  RowRecorder& recorder_;
  RowWatch& rows_;
  SessionState& session_;
  SchemaMemory schema_memory_;
  QuotedNames quoted_names_{connection_.database()};
  bool has_virtual_tables_ = false;
  SQLite::Statement settle_;
  SQLite::Statement settled_;
  StatementCache statements_;
  std::optional<ApplicationIndexes> application_indexes_;
  std::uint64_t definitions_ = 0;
  // A statement that was compiled earlier may miss a trigger, and thus a table that it writes to.
  bool are_statements_stale_ = false;
  // While statements run that are undone together: the last row id that was inserted before them.
  std::optional<std::int64_t> inserted_before_undone_;
  RowWatch::Mark rows_before_undone_;
  volume::VolumeWriter volume_writer_;
};

}  // namespace quorate
