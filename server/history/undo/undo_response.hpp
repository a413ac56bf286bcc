// Runs an undo and writes its response.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <string>

#include "base/json/json_writer.hpp"
#include "core/coordinator/database.hpp"
#include "core/history/undo_commands.hpp"
#include "server/api/router.hpp"

namespace quorate {

struct UndoRequest {
  std::string transaction_id = {};
  UndoOptions options = {};
  IntegerStyle integers = IntegerStyle::number;
};

// Sends the command with these options. It may be called several times.
using UndoAttempt = std::function<boost::asio::awaitable<Result<WriteReceipt>>(UndoOptions)>;

// An undo that is refused gets 409 undo_conflict; other errors are returned.
HandlerResult answer_undo(UndoRequest undo, UndoAttempt attempt, std::string request_id);

}  // namespace quorate
