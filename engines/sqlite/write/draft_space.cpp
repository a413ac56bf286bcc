#include "engines/sqlite/write/draft_space.hpp"

#include <sqlite3.h>

#include <cerrno>
#include <limits>

#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate {

// Nothing is rolled back after a failure, so there is no need for a journal of the whole file.
Result<void> vacuum_draft(Connection& connection) {
  // A page is read, its new place is read and written, and then it is sent.
  constexpr std::uint64_t kStepsPerPage = 4;
  const auto count = [&connection](const std::string& name) {
    return connection.database().execAndGet("PRAGMA main." + name).getUInt();
  };
  if (DatabaseActivity* const activity = connection.activity()) {
    activity->vacuum.steps = 0;
    activity->vacuum.all_steps = kStepsPerPage * (count("page_count") - count("freelist_count"));
  }
  sqlite3* const database = connection.handle();
  sqlite3_limit(database, SQLITE_LIMIT_ATTACHED, 1);
  const int longest = sqlite3_limit(database, SQLITE_LIMIT_LENGTH, std::numeric_limits<int>::max());
  const int code = connection.database().tryExec(
      "COMMIT; PRAGMA main.journal_mode = OFF; VACUUM; PRAGMA main.journal_mode = TRUNCATE; BEGIN "
      "IMMEDIATE");
  Result<void> done = code == SQLITE_OK ? Result<void>() : std::unexpected(last_error(database));
  sqlite3_limit(database, SQLITE_LIMIT_LENGTH, longest);
  sqlite3_limit(database, SQLITE_LIMIT_ATTACHED, 0);
  return done;
}

bool has_room(sqlite3* database, const PrepareLimits& limits) {
  constexpr std::uint64_t kLargestPageBytes = 65'536;
  // Twice the size of the cache, whose new pages have not been written.
  constexpr std::uint64_t kCachedBytes = 128UL * 1024 * 1024;
  if (errno == ENOSPC) return false;
  int written = 0;
  int highest = 0;
  sqlite3_db_status(database, SQLITE_DBSTATUS_CACHE_WRITE, &written, &highest, 0);
  return kCachedBytes + kLargestPageBytes * static_cast<unsigned>(written) <
         limits.growth_bytes / 2;
}

}  // namespace quorate
