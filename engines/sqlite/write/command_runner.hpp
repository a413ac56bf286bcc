// Runs commands (core/commands/command.hpp) in a draft's SQL session. MountWrites runs a PageStep.
#pragma once

#include "engines/common/result_budget.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/history/batch_history.hpp"
#include "engines/sqlite/pages/history/history_store.hpp"
#include "engines/sqlite/volumes/volume_writer.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

struct CommandContext {
  // In the open write transaction. Rows that the command writes are recorded like a statement's.
  Connection& connection;
  BatchHistory& batch;
  // Has the entries that this node has applied.
  pages::HistoryStore& stored;
  const SharedValue<Rights>& rights;
  ResultBudget& budget;
  volume::VolumeWriter& volume_writer;
  // See kApplicationsSqlite.
  bool is_applications = false;
};

// Throws SQLite::Exception and ThrownError. After a failure, the caller rolls back.
Result<StatementResult> run_command(const Command& command, const CommandContext& context);

}  // namespace quorate
