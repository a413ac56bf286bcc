// The table _cluster_meta as release 0.2 has it. It has one row, which clients may read and only
// Quorate writes.
#pragma once

#include <SQLiteCpp/Statement.h>

#include <filesystem>
#include <optional>

#include "core/storage/replicated_engine.hpp"
#include "engines/sqlite/connection/connection.hpp"

namespace quorate {

// Returns the meta, or nullopt if the table does not exist. Throws SQLite::Exception.
std::optional<ClusterMeta> load_meta(SQLite::Database& database);

// Returns the last log entry that is in the database file without its write-ahead log, as stored
// when that log was last restarted; 0 if unknown. Throws SQLite::Exception.
std::uint64_t load_log_base(SQLite::Database& database);

// Creates the table without its row, unless it exists. Throws SQLite::Exception.
void create_meta_table(SQLite::Database& database);

// Creates or replaces the meta, in the open transaction or, if there is none, in its own. Throws
// SQLite::Exception.
void store_meta(SQLite::Database& database, const ClusterMeta& meta);

// Replace only the membership or the accounts, in the open transaction. Throw SQLite::Exception.
void store_membership(SQLite::Database& database, const Membership& membership);
void store_accounts(SQLite::Database& database, const std::string& accounts);

// The update that is part of every commit, compiled once.
class MetaUpdate {
 public:
  // Precondition: the table exists. Throws SQLite::Exception.
  explicit MetaUpdate(SQLite::Database& database);

  // Writes everything that changes with a commit, which is all but the identity, the membership and
  // the accounts, in the open transaction. Throws SQLite::Exception.
  void run(const ClusterMeta& meta, std::uint64_t log_base);

 private:
  SQLite::Statement statement_;
};

}  // namespace quorate
