// Finds a transaction in the history by its id, newest first.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <string>

#include "core/coordinator/database.hpp"
#include "core/history/undo_commands.hpp"
#include "server/api/database_access.hpp"

namespace quorate {

struct SearchOutcome {
  UndoTarget target;
  // How many blocks it has.
  std::size_t blocks = 0;
  // The history's settings and extent, without blocks.
  HistoryPage history = {};

  bool is_found() const { return target.place.index != 0; }
};

// Reads small pages, so that other connections run in between. It checks no rights. `access`
// must outlive the coroutine. Errors: those of read_history().
boost::asio::awaitable<Result<SearchOutcome>> search_transaction(const DatabaseAccess& access,
                                                                 std::string id,
                                                                 RequestContext context);

}  // namespace quorate
