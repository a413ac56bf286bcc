// Runs a client's transaction inside the open write transaction, with or without its own savepoint,
// and captures its changes.
#pragma once

#include <SQLiteCpp/Statement.h>

#include "core/storage/replicated_engine.hpp"
#include "engines/common/result_budget.hpp"
#include "engines/sqlite/change_capture.hpp"
#include "engines/sqlite/connection.hpp"
#include "engines/sqlite/functions.hpp"
#include "engines/sqlite/statement_cache.hpp"

namespace quorate {

class TransactionRunner {
 public:
  // Throws SQLite::Exception.
  explicit TransactionRunner(Connection& connection);

  // `place` is the index of the transaction in the batch that `limits` apply to. If a transaction
  // with `in_savepoint` fails, it leaves no trace, unless SQLite has ended the whole write
  // transaction (is_ended()). Without a savepoint, the write transaction must be rolled back.
  // Errors for which is_database_failure() is true concern the database itself, as do exceptions.
  // Throws SQLite::Exception.
  Result<TransactionResult> run(const Transaction& transaction, const PrepareLimits& limits,
                                std::size_t place, bool in_savepoint);

  // Must be called when the schema may have been changed by anything other than run(). Throws
  // SQLite::Exception.
  void look_for_virtual_tables();

  // Changes of all transactions since the write transaction began.
  ChangeCapture& capture() { return capture_; }

  // Returns true if no write transaction is open. OR ROLLBACK, RAISE(ROLLBACK) and an interrupted
  // write end it. So does run(), if rolling back to a savepoint is not enough.
  bool is_ended() const;

 private:
  Result<TransactionResult> run_guarded(const Transaction& transaction, const PrepareLimits& limits,
                                        std::size_t place);
  Result<TransactionResult> run_statements(const Transaction& transaction,
                                           const PrepareLimits& limits);
  Result<StatementResult> run_undoable(const Statement& statement,
                                       const SharedValue<Rights>& rights,
                                       const PrepareLimits& limits, ResultBudget& budget);
  Result<StatementResult> run_statement(const Statement& statement,
                                        const SharedValue<Rights>& rights,
                                        const PrepareLimits& limits, ResultBudget& budget);
  // Run the statement once with what is bound, or once for each of its rows of parameters. Both add
  // to `result`.
  Result<void> run_bound(const Statement& statement, CompiledStatement& client,
                         ResultBudget& budget, StatementResult& result);
  Result<void> run_rows(const Statement& statement, CompiledStatement& client, ResultBudget& budget,
                        StatementResult& result);
  void after_definition(const CompiledStatement& statement);
  Result<void> check_definitions() const;
  Result<void> check_foreign_keys() const;
  void begin();
  void ignore_references(bool ignores);
  void settle();

  Connection& connection_;
  TransactionContext context_;
  ChangeCapture capture_;
  bool ignores_references_ = false;
  // Whether the database has virtual tables, or has had any since it was opened.
  bool has_virtual_tables_ = false;
  SQLite::Statement savepoint_;
  SQLite::Statement release_;
  SQLite::Statement roll_back_to_;
  SQLite::Statement roll_back_;
  SQLite::Statement settle_;
  SQLite::Statement settled_;
  StatementCache statements_;
  // CPU time of this thread when the batch began.
  std::chrono::microseconds batch_began_{};
  // Schema version that the cached statements were compiled for.
  std::uint64_t schema_version_ = 0;
};

}  // namespace quorate
