#include "engines/sqlite/connection.hpp"

#include <sqlite3.h>

#include <limits>
#include <string>

#include "core/storage/file.hpp"
#include "engines/sqlite/bounded_functions.hpp"
#include "engines/sqlite/client_modules.hpp"
#include "engines/sqlite/fts5.hpp"
#include "engines/sqlite/sqlite_setup.hpp"

namespace quorate {
namespace {

constexpr int kBusyTimeoutMs = 2'000;
// Takes about a microsecond, or some milliseconds per instruction with the longest values.
constexpr int kInstructionsBetweenChecks = 25;
// Maximum length of a LIKE or GLOB pattern.
constexpr int kMaxPatternBytes = 10'000;
// Limits for Access::read_small. Matching time grows with the product of both lengths, and is at
// most a fraction of a second with these.
constexpr int kSmallValueBytes = 1024 * 1024;
constexpr int kSmallPatternBytes = 100;

std::string path_of(const std::filesystem::path& file) {
  prepare_sqlite();
  // Use an absolute path, which cannot be mistaken for a "file:" URI or ":memory:".
  const std::filesystem::path absolute = std::filesystem::absolute(file);
  set_temporary_directory(absolute.parent_path());
  return absolute.string();
}

bool may_write(Connection::Access access) {
  return access == Connection::Access::write || access == Connection::Access::apply;
}

int flags_of(Connection::Access access) {
  return (may_write(access) ? SQLITE_OPEN_READWRITE : SQLITE_OPEN_READONLY) | SQLITE_OPEN_NOMUTEX;
}

}  // namespace

void create_database(const std::filesystem::path& file) {
  // An empty file is an empty database.
  const File created(file, O_RDWR | O_CREAT);
}

Connection::Connection(const std::filesystem::path& file, Access access)
    : database_(path_of(file), flags_of(access), kBusyTimeoutMs),
      authorizer_(handle(),
                  may_write(access) ? Authorizer::Role::writer : Authorizer::Role::reader) {
  sqlite3_extended_result_codes(handle(), 1);
  const bool is_small = access == Access::read_small;
  if (access == Access::apply) {
    sqlite3_limit(handle(), SQLITE_LIMIT_LIKE_PATTERN_LENGTH, std::numeric_limits<int>::max());
  } else {
    sqlite3_limit(handle(), SQLITE_LIMIT_LENGTH, is_small ? kSmallValueBytes : kMaxValueBytes);
    sqlite3_limit(handle(), SQLITE_LIMIT_LIKE_PATTERN_LENGTH,
                  is_small ? kSmallPatternBytes : kMaxPatternBytes);
  }
  sqlite3_limit(handle(), SQLITE_LIMIT_ATTACHED, 0);
  sqlite3_db_config(handle(), SQLITE_DBCONFIG_DEFENSIVE, 1, nullptr);
  keep_only_client_modules(handle());
  const auto is_over = [](void* context) {
    return static_cast<RequestGuard*>(context)->is_over_throttled() ? 1 : 0;
  };
  sqlite3_progress_handler(handle(), kInstructionsBetweenChecks, is_over, &guard_);
  install_bounded_functions(handle(), guard_);
  make_fts5_safe(handle(), guard_);
  if (!is_small) install_bounded_patterns(handle(), guard_);
  may_write(access) ? configure_writer() : configure_reader();
}

void Connection::configure_writer() {
  const std::string mode = database_.execAndGet("PRAGMA journal_mode = WAL").getString();
  if (mode != "wal")
    throw SQLite::Exception("The database cannot use a write-ahead log here", SQLITE_CANTOPEN);
  database_.exec(
      "PRAGMA synchronous = NORMAL;"
      "PRAGMA foreign_keys = ON;"
      "PRAGMA recursive_triggers = OFF;"
      // A large statement's undo data may not fit into memory.
      "PRAGMA temp_store = FILE;"
      // In KiB.
      "PRAGMA cache_size = -65536;"
      "PRAGMA journal_size_limit = 67108864");
}

void Connection::configure_reader() {
  // A reader that closes last must not touch the -wal, which may belong to another file after a
  // restore.
  sqlite3_db_config(handle(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
  database_.exec(
      "PRAGMA query_only = ON;"
      // Only for clients that ask whether they are enforced.
      "PRAGMA foreign_keys = ON;"
      "PRAGMA temp_store = MEMORY;"
      "PRAGMA cache_size = -16384");
}

}  // namespace quorate
