// Runs the commands of core/history/history_commands.hpp in a draft.
#pragma once

#include "core/data/transaction.hpp"
#include "engines/common/result_budget.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/history/batch_history.hpp"
#include "engines/sqlite/pages/history_store.hpp"

namespace quorate {

struct CommandContext {
  // In the open write transaction. Rows that the command writes are recorded like a statement's.
  Connection& connection;
  BatchHistory& batch;
  // Has the entries that this node has applied.
  HistoryStore& stored;
  const SharedValue<Rights>& rights;
  ResultBudget& budget;
};

// Throws SQLite::Exception and ThrownError. After a failure, the caller rolls back.
Result<StatementResult> run_command(const Statement& command, const CommandContext& context);

}  // namespace quorate
