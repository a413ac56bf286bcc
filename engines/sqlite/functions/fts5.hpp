// Changes FTS5 where a single request could keep SQLite busy for minutes. Results stay the same.
#pragma once

struct sqlite3;

namespace quorate {

class RequestGuard;

// The guard must outlive the connection. Throws SQLite::Exception.
void make_fts5_safe(sqlite3* database, RequestGuard& guard);

}  // namespace quorate
