#include "engines/sqlite/connection/connection.hpp"

#include <sqlite3.h>

#include <limits>
#include <string>

#include "base/files/file.hpp"
#include "base/util/percent_encoding.hpp"
#include "engines/sqlite/connection/client_modules.hpp"
#include "engines/sqlite/connection/client_schema.hpp"
#include "engines/sqlite/connection/sqlite_setup.hpp"
#include "engines/sqlite/functions/bounded_functions.hpp"
#include "engines/sqlite/functions/fts5.hpp"
#include "engines/sqlite/vectors/nearest_vectors.hpp"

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
  return access != Connection::Access::read && access != Connection::Access::read_small;
}

int flags_of(Connection::Access access) {
  return (may_write(access) ? SQLITE_OPEN_READWRITE : SQLITE_OPEN_READONLY) | SQLITE_OPEN_NOMUTEX;
}

}  // namespace

void create_database(const std::filesystem::path& file) {
  // An empty file is an empty database.
  const File created(file, O_RDWR | O_CREAT);
}

// SQLite would roll a journal that is left back into the next file of that name.
void remove_database(const std::filesystem::path& file) {
  for (const char* suffix : {"", "-wal", "-shm", "-journal"}) {
    std::error_code ignored;
    std::filesystem::remove(with_suffix(file, suffix), ignored);
  }
}

void keep_private(const std::filesystem::path& file) {
  using std::filesystem::perms;
  for (const char* suffix : {"", "-wal", "-shm"}) {
    std::error_code ignored;
    std::filesystem::permissions(with_suffix(file, suffix), perms::owner_read | perms::owner_write,
                                 ignored);
  }
}

SQLite::Database open_own_database(const std::filesystem::path& file, bool may_write,
                                   const std::string& vfs) {
  SQLite::Database database(
      path_of(file), flags_of(may_write ? Connection::Access::write : Connection::Access::read),
      kBusyTimeoutMs, vfs);
  sqlite3_extended_result_codes(database.getHandle(), 1);
  sqlite3_db_config(database.getHandle(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
  return database;
}

SQLite::Database open_without_log(const std::filesystem::path& file) {
  const std::string uri = "file:" + url_encoded_path(path_of(file));
  // SQLite ignores the log of a file that it is told not to expect changes in.
  return {uri + "?immutable=1", SQLITE_OPEN_READONLY | SQLITE_OPEN_URI};
}

void use_write_ahead_log(SQLite::Database& database) {
  const std::string mode = database.execAndGet("PRAGMA journal_mode = WAL").getString();
  if (mode != "wal")
    throw SQLite::Exception("The database cannot use a write-ahead log here", SQLITE_CANTOPEN);
  // SQLite opens the log at the first read.
  database.exec(
      "PRAGMA synchronous = NORMAL; PRAGMA journal_size_limit = 67108864; PRAGMA schema_version");
  sqlite3_db_config(database.getHandle(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 0, nullptr);
}

Connection::Connection(const std::filesystem::path& file, Access access, const std::string& vfs)
    : database_(path_of(file), flags_of(access), kBusyTimeoutMs, vfs),
      authorizer_(handle(),
                  may_write(access) ? Authorizer::Role::writer : Authorizer::Role::reader) {
  sqlite3_extended_result_codes(handle(), 1);
  const bool is_small = access == Access::read_small;
  if (access == Access::apply || access == Access::inspect) {
    sqlite3_limit(handle(), SQLITE_LIMIT_LIKE_PATTERN_LENGTH, std::numeric_limits<int>::max());
  } else {
    sqlite3_limit(handle(), SQLITE_LIMIT_LENGTH, is_small ? kSmallValueBytes : kMaxValueBytes);
    sqlite3_limit(handle(), SQLITE_LIMIT_LIKE_PATTERN_LENGTH,
                  is_small ? kSmallPatternBytes : kMaxPatternBytes);
  }
  sqlite3_limit(handle(), SQLITE_LIMIT_ATTACHED, 0);
  keep_only_client_modules(handle());
  install_client_schema(handle());
  install_nearest_vectors(handle(), guard_, rights_);
  const auto is_over = [](void* context) {
    return static_cast<RequestGuard*>(context)->is_over_after_pause() ? 1 : 0;
  };
  sqlite3_progress_handler(handle(), kInstructionsBetweenChecks, is_over, &guard_);
  install_functions(handle(), counters_);
  install_bounded_functions(handle(), guard_);
  make_fts5_safe(handle(), guard_);
  if (!is_small) install_bounded_patterns(handle(), guard_);
  may_write(access) ? configure_writer(access) : configure_reader();
}

void Connection::configure_writer(Access access) {
  if (access == Access::draft) {
    database_.exec(
        "PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = TRUNCATE; PRAGMA synchronous = "
        "OFF");
  } else if (access != Access::inspect) {
    use_write_ahead_log(database_);
  }
  database_.exec(
      "PRAGMA foreign_keys = ON;"
      "PRAGMA recursive_triggers = OFF;"
      // A large statement's undo data may not fit into memory.
      "PRAGMA temp_store = FILE;"
      // In KiB.
      "PRAGMA cache_size = -40960");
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
