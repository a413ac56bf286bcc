// A SQLite connection, configured for Quorate: without SQLite's own mutex (a connection belongs to
// one thread at a time), in WAL mode, with an authorizer, with foreign keys on, and with limits on
// the time and memory of client requests.
#pragma once

#include <SQLiteCpp/Database.h>
#include <SQLiteCpp/Statement.h>

#include <filesystem>

#include "base/util/shared_value.hpp"
#include "core/telemetry/database_activity.hpp"
#include "engines/sqlite/base/request_limits.hpp"
#include "engines/sqlite/connection/authorizer.hpp"
#include "engines/sqlite/functions/functions.hpp"
#include "protocol/sql/rights.hpp"

namespace quorate {

// Maximum length of a TEXT or BLOB. It must be the same on every node, because it determines which
// statements succeed.
inline constexpr int kMaxValueBytes = 64 * 1024 * 1024;

class Connection {
 public:
  enum class Access {
    // The file must exist: a database that was deleted while it was open must not be replaced with
    // an empty one.
    write,
    // Like `write`, but for changes that the leader has already made and that must not fail. Values
    // and patterns may have any length.
    apply,
    // Like `apply`, but the file keeps its journal mode.
    inspect,
    // Like `write`, for a draft, which is never durable and has no other connection.
    draft,
    // Read-only.
    read,
    // Like `read`, but with SQLite's own LIKE and GLOB, which can use an index but cannot be
    // interrupted. Values and patterns must therefore be small; otherwise, a statement fails with
    // limit_exceeded or sql_error.
    read_small,
  };

  // Throws SQLite::Exception.
  Connection(const std::filesystem::path& file, Access access, const std::string& vfs = {});
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  SQLite::Database& database() { return database_; }
  sqlite3* handle() { return database_.getHandle(); }
  Authorizer& authorizer() { return authorizer_; }
  RequestGuard& guard() { return guard_; }
  TransactionContext& counters() { return counters_; }
  // Those of the client whose statement runs next, for functions that read tables by themselves.
  void use_rights(const SharedValue<Rights>& rights) { rights_ = rights; }
  // Has clients' statements report there. It must outlive the connection.
  void report_to(DatabaseActivity& activity) { activity_ = &activity; }
  // Null before report_to().
  DatabaseActivity* activity() const { return activity_; }

 private:
  void configure_writer(Access access);
  void configure_reader();

  // Declared before the database, whose functions use them.
  RequestGuard guard_;
  SharedValue<Rights> rights_;
  TransactionContext counters_;
  SQLite::Database database_;
  Authorizer authorizer_;
  DatabaseActivity* activity_ = nullptr;
};

// Creates an empty database if the file does not exist. Does not report failures, because opening
// the database does.
void create_database(const std::filesystem::path& file);

// Removes a database file with its -wal, -shm and -journal files.
void remove_database(const std::filesystem::path& file);

// Lets only their owner use a database file and its -wal and -shm files.
void keep_private(const std::filesystem::path& file);

// Opens an existing file for Quorate's own SQL alone, without changing it. Closing it leaves the
// write-ahead log as it is, until use_write_ahead_log(). Throws SQLite::Exception, as do the next
// two.
SQLite::Database open_own_database(const std::filesystem::path& file, bool may_write,
                                   const std::string& vfs = {});

// Opens a database that nothing writes to, and ignores its write-ahead log.
SQLite::Database open_without_log(const std::filesystem::path& file);

// Makes the connection write to a write-ahead log, without waiting for the disk.
void use_write_ahead_log(SQLite::Database& database);

// Runs one of Quorate's own statements that returns no rows. Throws SQLite::Exception.
inline void run_once(SQLite::Statement& statement) {
  statement.exec();
  statement.reset();
}

}  // namespace quorate
