// Runs a client's transaction inside the open write transaction, with or without its own savepoint.
#pragma once

#include <SQLiteCpp/Statement.h>

#include "core/storage/replicated_engine.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/pages/copy/page_copy.hpp"
#include "engines/sqlite/write/kept_results.hpp"
#include "engines/sqlite/write/row_watch.hpp"
#include "engines/sqlite/write/session_state.hpp"
#include "engines/sqlite/write/statement_executor.hpp"

namespace quorate {

class TransactionRunner {
 public:
  // Throws SQLite::Exception.
  TransactionRunner(Connection& connection, pages::PageCopy& copy, BatchHistory& history);

  // `place` is the index of the transaction in the batch that `limits` apply to. If a transaction
  // with `in_savepoint` fails, it leaves no trace, unless SQLite has ended the whole write
  // transaction (is_ended()). Without a savepoint, the write transaction must be rolled back.
  // Errors for which is_database_failure() is true concern the database itself, as do exceptions.
  // Throws SQLite::Exception.
  Result<TransactionResult> run(const Transaction& transaction, const PrepareLimits& limits,
                                std::size_t place, bool in_savepoint);

  // Runs a step as the only transaction of its batch. See StorageEngine::prepare_step(). If more
  // than its new statements is undone, is_ended(). Throws SQLite::Exception.
  Result<TransactionResult> run_step(const Transaction& step, const PrepareLimits& limits);

  // Must be called when the schema may have been changed by anything other than run(). Throws
  // SQLite::Exception.
  void note_other_sql();

  // Must be called if the database has kApplicationsSqlite.
  void keep_application_indexes() { executor_.keep_application_indexes(); }

  // Must be called when a batch begins.
  void begin_batch();
  // Of the transactions that have succeeded since then.
  pages::BatchSummary take_summary() { return rows_.take_summary(); }

  // Whether the batch has done something that no rollback undoes. See SessionState.
  bool has_committed() const { return has_committed_; }

  // Returns true if no write transaction is open. OR ROLLBACK, RAISE(ROLLBACK) and an interrupted
  // write end it. So does run(), if rolling back to a savepoint is not enough.
  bool is_ended() const;

 private:
  // The statements of a transaction that are to run. Those before get empty results.
  struct Part {
    std::size_t begin = 0;
    std::size_t end = 0;
  };
  // What is needed to go back to a savepoint.
  struct Mark {
    Deadline time = {};
    std::int64_t cookie = 0;
    RowWatch::Mark rows = {};
  };

  Mark set_savepoint();
  // Goes back to the savepoint and releases it or, if that is not enough, rolls everything back.
  void undo(const Mark& mark, const Result<TransactionResult>& result, bool has_changed_session);
  Result<TransactionResult> run_guarded(const Transaction& transaction, Part part,
                                        const PrepareLimits& limits, std::size_t place);
  Result<TransactionResult> run_statements(const Transaction& transaction, Part part,
                                           const PrepareLimits& limits);
  Result<TransactionResult> run_series(const Transaction& series, const PrepareLimits& limits);
  std::int64_t schema_cookie();
  void begin();
  void keep(const Transaction& transaction);

  Connection& connection_;
  RowRecorder recorder_;
  RowWatch rows_;
  SessionState session_;
  SQLite::Statement savepoint_;
  SQLite::Statement release_;
  SQLite::Statement roll_back_to_;
  SQLite::Statement roll_back_;
  RawStatement read_cookie_;
  StatementExecutor executor_;
  KeptResults kept_results_;
  // CPU time of this thread when the batch began.
  std::chrono::microseconds batch_began_{};
  // StatementExecutor::definitions() when the batch began.
  std::uint64_t definitions_before_batch_ = 0;
  bool has_committed_ = false;
};

}  // namespace quorate
