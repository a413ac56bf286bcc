// The virtual table modules that exist on connections that run clients' SQL.
#pragma once

struct sqlite3;

namespace quorate {

// Removes every module that is not on a list of harmless ones from this connection, so that no
// query, view, trigger or other virtual table can reach it. sqlite_dbpage, for one, reads and
// writes the file's pages, past the authorizer. Other connections keep all modules.
void keep_only_client_modules(sqlite3* database);

}  // namespace quorate
