// Binds positions, shape handles and message ids to one database of one cluster.
#pragma once

#include <string>
#include <string_view>

#include "server/api/database_access.hpp"

namespace quorate {

// Returns what tells this database from every other, also from an earlier one of its name. For
// `main`, that is the cluster's id. Error: node_unavailable, while no node runs in this process.
Result<std::string> history_identity(const DatabaseAccess& access);

// Returns what follows the positions of feeds and of webhooks' messages. Errors: as above.
Result<std::string> feed_mark(const DatabaseAccess& access);
// Returns what follows the positions in lists of transactions and of webhooks, which is nothing for
// `main`. Errors: as above.
Result<std::string> list_mark(const DatabaseAccess& access);

// Checks the mark_in() a position that a client has sent as `name` to such a list. It accepts a
// plain index, and for `main` the mark of any cluster. `own` is the list_mark(). Error:
// malformed_request.
Result<void> check_list_mark(std::string_view given, std::string_view own, std::string_view name);

}  // namespace quorate
