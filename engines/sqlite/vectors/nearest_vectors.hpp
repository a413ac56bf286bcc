// vector_top_k(index, vector, k): the ids of the k nearest rows, by a scan of the index's table.
//
// Threads: the connection's.
#pragma once

#include "base/util/shared_value.hpp"
#include "engines/sqlite/base/request_limits.hpp"
#include "protocol/sql/rights.hpp"

struct sqlite3;

namespace quorate {

// Which table it reads is known only when it runs, so it checks `rights`, those of the running
// statement, itself. They and the guard must outlive the connection. Throws SQLite::Exception.
void install_nearest_vectors(sqlite3* database, RequestGuard& guard,
                             const SharedValue<Rights>& rights);

}  // namespace quorate
