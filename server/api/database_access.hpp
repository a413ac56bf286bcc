// Gives what it takes to run SQL in one database. All that it refers to is thread-safe, and
// outlives it.
#pragma once

#include "base/sql/sql_words.hpp"
#include "core/cluster/cluster_config.hpp"
#include "core/coordinator/cluster.hpp"
#include "core/coordinator/database.hpp"

namespace quorate {

struct DatabaseAccess {
  Database& database;
  SqlDialect dialect = SqlDialect::sqlite;
  const CoreLimits& limits;
  // The cluster that stores the database: its id, mode and nodes, as this process knows them.
  const Cluster& cluster;
  // What clients get to send back, such as a cursor, is bound to it.
  DatabaseId id = kMainDatabase;
};

}  // namespace quorate
