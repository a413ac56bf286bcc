// Process-wide settings of SQLite.
#pragma once

#include <filesystem>

namespace quorate {

// Must be called before SQLite is used, or it throws; only the first call has an effect. Also makes
// 'localtime' mean UTC, so that results do not depend on which node is the leader.
void prepare_sqlite();

// Sets the directory for SQLite's temporary files, unless SQLITE_TMPDIR names one. Must be called
// before any connection is opened. The first call counts for the whole process. Large statements
// need temporary files, and /tmp may be small or in memory.
void set_temporary_directory(const std::filesystem::path& directory);

}  // namespace quorate
