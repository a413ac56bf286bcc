// A client's transaction and its result.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/data/parameter_rows.hpp"
#include "base/data/value.hpp"
#include "base/util/digest.hpp"
#include "base/util/error.hpp"
#include "base/util/memory_budget.hpp"
#include "base/util/shared_value.hpp"
#include "protocol/sql/consistency_mode.hpp"
#include "protocol/sql/lock_step.hpp"
#include "protocol/sql/repetition.hpp"
#include "protocol/sql/rights.hpp"

namespace quorate {

// See core/commands/command.hpp.
struct Command;

struct Statement {
  // Exactly one SQL statement, in UTF-8.
  std::string sql;
  Parameters parameters;
  // Used instead of `parameters`: the statement is run once with each row, and returns one result
  // for all.
  ParameterRows rows = {};
  // Exact number of rows that the statement must affect, or a SELECT must return. Like
  // allow_no_rows, it applies to each run.
  std::optional<std::int64_t> expect_rows = {};
  // An UPDATE or DELETE that affects no row is not a conflict.
  bool allow_no_rows = false;
  // With another answer, the transaction fails with version_conflict. The result of a statement
  // that was answered before has no rows and no columns.
  std::optional<Repetition> repetition = {};
  // If set, it runs instead of SQL. `sql` is then empty, so an engine that knows no commands fails
  // the statement with sql_error. Copies share it, because it may be large.
  std::shared_ptr<const Command> command = {};
};

// Makes a transaction happen only once, however often it is sent. Its outcome is stored under the
// key, in the same database transaction as its changes. A transaction that fails stores nothing and
// leaves the key free.
struct IdempotencyKey {
  // 1 to 255 bytes.
  std::string key;
  // Digest of what the request means. The key is only valid for this request.
  Digest request;
  // How long the outcome is kept, in transaction time (core/data/transaction_time.hpp).
  std::int64_t keep_us = 0;
  // Digest of its statements as they were sent, if that is another. Release 1.0 has stored outcomes
  // with it.
  std::optional<Digest> as_sent = {};

  bool is_for(const Digest& stored) const { return stored == request || stored == as_sent; }
  bool operator==(const IdempotencyKey&) const = default;
};

struct Transaction {
  // Unique; assigned by the coordinator.
  std::string id;
  // Either all are SQL, or all are commands.
  std::vector<Statement> statements;
  // Foreign keys neither refuse nor change anything while it runs, which is needed to rebuild a
  // table. Every reference in the database is checked at its end.
  bool checks_references_at_end = false;
  // References that were not enforced are not checked at its end, either. For a dump, which must
  // load with the orphans that its database has.
  bool keeps_orphans = false;
  // Its definitions may have strings in double quotes, as those of the dump's database do.
  bool is_dump = false;
  // It is a step of a mount, or of a script or undo that runs from a file. See holds_writer().
  bool is_load = false;
  // Strengthens the cluster's mode for this transaction.
  std::optional<ConsistencyMode> mode = {};
  // Forwarded by another process, which may retry it, so every node remembers its outcome.
  bool forwarded = false;
  std::optional<IdempotencyKey> key = {};
  // What it may do. Without them, it may do everything that clients can do.
  SharedValue<Rights> rights = {};
  // If the accounts have changed since, the leader replaces the rights.
  SharedValue<Login> login = {};
  // Makes it a step of a transaction over several requests.
  LockStep lock = {};
  // Who has sent it, for the history; set by the coordinator. Empty if nobody has to log in.
  std::string user = {};
  // It has one statement, and each of its parameter rows is a transaction of its own, whose id is
  // this one's, a dot and a number. See core/data/series.hpp.
  bool is_series = false;
};

inline bool has_commands(const Transaction& transaction) {
  return !transaction.statements.empty() && transaction.statements.front().command != nullptr;
}

inline bool is_step(const Transaction& transaction) {
  return transaction.lock.id != 0;
}

inline bool is_continuation(const Transaction& transaction) {
  return transaction.lock.kind == StepKind::continuation;
}

// Whether it has a statement that was not answered yet.
inline bool is_only_tried(const Transaction& transaction) {
  const std::optional<Repetition>* const last =
      transaction.statements.empty() ? nullptr : &transaction.statements.back().repetition;
  return last != nullptr && *last && !(*last)->answer;
}

struct StatementResult {
  // Changed by the INSERT, UPDATE or DELETE itself, not by triggers or cascades.
  std::int64_t rows_affected = 0;
  // Last row id inserted by the transaction so far; 0 if it has inserted nothing.
  std::int64_t last_insert_id = 0;
  // Returned by SELECT and RETURNING.
  std::vector<std::string> columns;
  std::vector<Row> rows;
  // Declared types of the columns, if they are known. Not kept under an idempotency key.
  std::vector<std::string> types = {};
  bool operator==(const StatementResult&) const = default;
};

// Of an error, only the code and the constraint count.
Digest answer_digest(const Result<StatementResult>& answer);

struct TransactionResult {
  std::vector<StatementResult> statements;
  // Memory taken by the result, including its JSON form.
  MemoryShare memory = {};
  bool operator==(const TransactionResult&) const = default;
};

// Transactions in the order in which they run.
using Batch = std::vector<Transaction>;

}  // namespace quorate
