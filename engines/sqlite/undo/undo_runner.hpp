// Runs the command of core/history/undo_commands.hpp in a draft.
//
// Threads: the connection's. Throws SQLite::Exception and ThrownError. After a failure, the caller
// must roll back.
#pragma once

#include "core/history/undo_commands.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/history/batch_history.hpp"
#include "engines/sqlite/pages/history/history_store.hpp"

namespace quorate {

struct UndoContext {
  Connection& connection;
  BatchHistory& batch;
  pages::HistoryStore& stored;
  const SharedValue<Rights>& rights;
};

Result<UndoReport> run_undo(const UndoCommand& command, const UndoContext& context);

}  // namespace quorate
