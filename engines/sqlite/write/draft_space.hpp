// The space that a draft takes: reclaiming it, and telling whether it has run out.
#pragma once

#include "core/storage/prepare_limits.hpp"
#include "engines/sqlite/connection/connection.hpp"

namespace quorate {

// Commits the open write transaction, runs VACUUM, and begins the next one. After a failure, the
// connection must be closed and the open batch discarded.
Result<void> vacuum_draft(Connection& connection);

// SQLite also reports a full disk if an AUTOINCREMENT table has no rowid left. Returns true if it
// is certain that neither the disk nor the limit on growth is the reason. Precondition: errno was 0
// before the statement.
bool has_room(sqlite3* database, const PrepareLimits& limits);

}  // namespace quorate
