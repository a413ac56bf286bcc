// Replaces snippet() of FTS5, whose run time grows with the square of the number of matches in a
// document. It could take minutes, and SQLite cannot interrupt it. The results are the same.
#pragma once

#include <sqlite3.h>

namespace quorate {

// An auxiliary function of FTS5. Its user data is the connection's RequestGuard.
void bounded_snippet(const Fts5ExtensionApi* api, Fts5Context* row, sqlite3_context* call,
                     int count, sqlite3_value** arguments);

}  // namespace quorate
