// Databases whose rows are on other servers, through Citus or foreign tables. Keys and the marks of
// commits are on the server that Quorate talks to, so they speak for the rows only if that server's
// commit decides for all. See docs/internals/decisions/0026-keys-commit-with-sharded-rows.md.
//
// `schema` is that of Quorate's own tables, as an SQL identifier. All functions block.
#pragma once

#include <string>
#include <vector>

#include "base/util/error.hpp"
#include "engines/postgres/postgres_connection.hpp"

namespace quorate {

// An SQL condition: the database has foreign tables, or Citus.
inline constexpr const char* kHasShards =
    "(EXISTS (SELECT FROM pg_catalog.pg_foreign_table) "
    "OR to_regclass('pg_catalog.pg_dist_node') IS NOT NULL)";

struct ShardSurvey {
  // See kHasShards.
  bool has_shards = false;
  // For the operator: why some commits are not atomic, or are refused.
  std::vector<std::string> warnings;
};

// On Citus, also creates the table that enlist_shards() needs; if that fails, it is a warning. No
// transaction may be open.
Result<ShardSurvey> set_up_shards(PostgresConnection& connection, const std::string& schema);

enum class CommitKind {
  // If this server does not commit, no other does.
  atomic,
  // Other servers commit first, one by one. They keep their part if a later commit fails.
  piecemeal,
  // Citus would commit so, because it lacks its table. Roll back, and call prepare_two_phases().
  refused,
};

// Makes the commit of the open transaction atomic if it can. Call it after the client's last
// statement. It runs deferred triggers, and fails if they do.
Result<CommitKind> enlist_shards(PostgresConnection& connection, const std::string& schema,
                                 const PostgresConnection::Stop& stop);

// Creates the table that enlist_shards() has missed. No transaction may be open.
Result<void> prepare_two_phases(PostgresConnection& connection, const std::string& schema);

}  // namespace quorate
