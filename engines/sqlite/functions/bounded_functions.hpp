// Replaces SQLite functions whose run time grows with the product of their arguments' lengths.
// SQLite cannot interrupt a function, so a single call could block a thread for minutes. The
// results are the same.
#pragma once

struct sqlite3;

namespace quorate {

class RequestGuard;

// Installs instr(), replace(), trim(), ltrim(), rtrim() and the percentiles. Also installs
// json_patch(), jsonb_patch() and unhex(), which refuse arguments that would take too long. The
// guard must outlive the connection. Throws SQLite::Exception.
void install_bounded_functions(sqlite3* database, RequestGuard& guard);

// Installs LIKE and GLOB. Unlike SQLite's own, they cannot use an index for patterns such as
// 'abc%'.
void install_bounded_patterns(sqlite3* database, RequestGuard& guard);

}  // namespace quorate
