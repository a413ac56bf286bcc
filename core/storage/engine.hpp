// The contract of a storage engine: a database that runs SQL transactions.
// docs/internals/engines.md shows how to write one.
//
// Threads. An engine is one session: its members are called by one thread at a time, except for
// open_reader(), open_cursor() and interrupt_readers(), which any thread may call. So are the
// members of a Reader or Cursor, except for interrupt(). Calls block for as long as the database
// takes.
//
// Concurrency. Readers see committed data only, and a read that starts after commit() has returned
// sees that commit. Readers and writers do not block each other.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/cluster/position.hpp"
#include "core/history/history_query.hpp"
#include "core/storage/database_policy.hpp"
#include "core/storage/prepare_limits.hpp"
#include "protocol/sql/query.hpp"
#include "protocol/sql/table_description.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

// A connection for reading.
class Reader {
 public:
  virtual ~Reader() = default;

  // Runs one read-only statement, and Query::others, which see the same moment. Errors: sql_error,
  // parameter_mismatch, forbidden_sql (anything that writes), statement_timeout, result_too_large,
  // io_error.
  virtual Result<QueryResult> query(const Query& query) = 0;

  // Runs several queries and calls `done` with the place of each one and its result, in order. An
  // engine can save time by sending them at once.
  using OnResult = std::function<void(std::size_t, Result<QueryResult>)>;
  virtual void query_all(std::span<const Query* const> queries, const OnResult& done) {
    for (std::size_t i = 0; i < queries.size(); ++i) done(i, query(*queries[i]));
  }

  // Describes the user's tables and views, sorted by name, or only `table` if that is not empty;
  // the name is looked up as in SQL. Leaves out whatever clients cannot use. Errors:
  // statement_timeout, io_error.
  virtual Result<SchemaDescription> describe_tables(const std::string& table,
                                                    Deadline deadline) = 0;

  // Reads the history of rows, whether or not the reader is pinned. Errors: io_error, corrupt.
  virtual Result<HistoryPage> read_history(const HistoryQuery&) {
    return fail(ErrorCode::not_supported, "This engine keeps no history of rows.");
  }

  // Answers a query of the kind `pages`. Errors: not_permitted, malformed_request, io_error,
  // corrupt.
  virtual Result<QueryResult> read_pages(const Query&) {
    return fail(ErrorCode::not_supported, "This engine has no pages that could be mounted.");
  }

  // The same for the kind `volume`. Additional error: precondition_failed (not_a_volume).
  virtual Result<QueryResult> read_volume(const Query&) {
    return fail(ErrorCode::not_supported, "This engine has no volumes.");
  }

  // Freezes what this reader sees at the current committed position until unpin(), and returns that
  // position.
  virtual Result<Position> pin() {
    return fail(ErrorCode::not_supported, "This engine's readers cannot be pinned.");
  }
  virtual void unpin() {}

  // Like query() and describe_tables(), but only if they take no longer than looking up a few rows
  // by their keys, whatever the data. Return nullopt if they may take longer, or if that is not
  // known yet.
  virtual std::optional<Result<QueryResult>> try_fast_query(const Query&) { return std::nullopt; }
  virtual std::optional<SchemaDescription> try_cached_description(const std::string&) {
    return std::nullopt;
  }
};

// A read-only statement whose rows are read in chunks. It sees the content as of one moment,
// whatever is written in the meantime.
class Cursor {
 public:
  virtual ~Cursor() = default;

  virtual const ResultHead& head() const = 0;

  // Returns the next rows: at least one, unless none is left. After a failure or the last chunk,
  // the cursor can only be destroyed. Errors: sql_error, statement_timeout, result_too_large (one
  // row is larger than Query::max_bytes), io_error.
  virtual Result<ResultChunk> next(const ChunkLimits& limits) = 0;

  // Any thread. The running next(), and every later one, soon fails with statement_timeout.
  virtual void interrupt() noexcept = 0;
};

// The result of prepare().
struct BatchOutcome {
  // One result per transaction, in order. Failed transactions have left no trace in the batch. The
  // engine may have run only the first ones; the others should be offered again.
  std::vector<Result<TransactionResult>> transactions;
};

// A value stored under a key beside the data. Expires after `keep_us` of transaction time.
struct KeyedOutcome {
  std::string key;
  std::int64_t keep_us = 0;
  std::string bytes;
};

// A server of a database that replicates itself.
struct DatabaseServer {
  std::string name;
  // Accepts writes.
  bool is_leader = false;
  // Whether it follows closely. If not, `detail` says what it does.
  bool is_running = false;
  std::string detail = {};
  std::uint64_t applied_index = 0;
};

struct DatabaseActivity;

struct EngineOptions {
  // From --db; for SQLite, the path of the database file.
  std::string uri;
  // Where the engine may report its work. Null if nobody looks at it.
  std::shared_ptr<DatabaseActivity> activity = {};
  DatabasePolicy policy = kMainPolicy;
};

class StorageEngine {
 public:
  virtual ~StorageEngine() = default;

  // Version of the component that defines the meaning of SQL.
  virtual std::string version() const = 0;

  // Runs SQL and commits it. For setting up tests and tools. Fails while a batch is held.
  virtual Result<void> execute(const std::string& sql) = 0;

  // Opens a write transaction, runs each transaction of the batch as if in its own savepoint, and
  // holds the write transaction open until commit() or rollback(). A failed transaction does not
  // fail the batch. The call itself fails only if the database does; nothing is held then.
  // Precondition: nothing is held.
  virtual Result<BatchOutcome> prepare(const Batch& batch, const PrepareLimits& limits) = 0;

  // Like prepare(), for an opening or a continuation (core/data/write_lock_steps.hpp). An opening
  // first rolls back an open transaction, and so does prepare(). A continuation needs
  // has_open_turn(). Only the results of new statements count.
  //
  // After a step that is only tried, the transaction stays open. If a new statement fails, all new
  // ones are undone, or else the whole transaction. After a step that commits, the transaction is
  // held like a batch of one; if that fails, nothing is left of it.
  virtual Result<BatchOutcome> prepare_step(const Transaction&, const PrepareLimits&) {
    return fail(ErrorCode::not_supported, "This engine keeps no transaction open.");
  }
  // Whether a continuation can go on where the last step has ended.
  virtual bool has_open_turn() const { return false; }

  // Commits what is held and, in the same transaction, stores the outcomes.
  virtual Result<void> commit(const std::vector<KeyedOutcome>& outcomes) = 0;

  // Rolls back what is held, if anything. Does not report failures.
  virtual void rollback() noexcept = 0;

  // Returns the value stored under the key, or nullopt if there is none or it has expired. Error:
  // overloaded, if a transaction with this key is still running in another session.
  virtual Result<std::optional<std::string>> find_outcome(const std::string& key) = 0;

  // Returns the position of the last commit. Cheap, from memory.
  virtual Position get_version() const = 0;

  virtual Result<void> check_health() = 0;

  // Returns the servers of a database that replicates itself.
  virtual Result<std::vector<DatabaseServer>> list_servers() {
    return std::vector<DatabaseServer>();
  }

  virtual Result<std::unique_ptr<Reader>> open_reader() = 0;

  // Begins a read in chunks. Of the query's limits, max_rows applies to all chunks together and
  // max_bytes to one row; the deadline does not apply. Errors: those of Reader::query().
  virtual Result<std::unique_ptr<Cursor>> open_cursor(Query query) = 0;

  // Running queries, and all later ones, soon fail with shutting_down, if the engine can interrupt
  // them.
  virtual void interrupt_readers() noexcept {}
};

}  // namespace quorate
