// Looks in the history after a transaction for what has changed rows without recording them. A
// table may look as it did, and yet hold other rows under the same keys, or other things in its
// columns.
#pragma once

#include <memory>
#include <vector>

#include "engines/sqlite/undo/undo_runner.hpp"

namespace quorate {

// `tables` are those of the transaction. Error: precondition_failed. Throws SQLite::Exception and
// ThrownError.
Result<void> check_later_events(const UndoTarget& target,
                                const std::vector<std::shared_ptr<const HistoryTable>>& tables,
                                const UndoContext& context);

}  // namespace quorate
