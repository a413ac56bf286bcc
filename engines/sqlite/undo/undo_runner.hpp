// Runs the commands of core/history/undo_commands.hpp in a draft.
//
// Threads: the connection's. Throws SQLite::Exception and ThrownError. After a failure, the caller
// must roll back.
#pragma once

#include <memory>
#include <string_view>

#include "core/history/undo_commands.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/history/batch_history.hpp"
#include "engines/sqlite/pages/history/history_store.hpp"

namespace quorate {

class NetChanges;

struct UndoContext {
  Connection& connection;
  BatchHistory& batch;
  pages::HistoryStore& stored;
  const SharedValue<Rights>& rights;
  // What the transaction has staged so far; null if nothing.
  std::shared_ptr<NetChanges>& staged;
};

// Error: malformed_request.
Result<void> stage_undo(std::string_view block, const UndoContext& context);

Result<UndoReport> run_undo(const UndoCommand& command, const UndoContext& context);

}  // namespace quorate
