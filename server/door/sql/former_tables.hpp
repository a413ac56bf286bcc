// The tables `_cluster_meta` and `_cluster_keys` as Quorate 0.1 has them. All functions throw
// SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <optional>
#include <string>

#include "core/cluster/position.hpp"
#include "core/wire/outcome_codec.hpp"
#include "server/door/rows/cluster_keys.hpp"

namespace quorate::door {

// The row of `_cluster_meta`.
struct MetaRow {
  std::string cluster_id;
  std::string node_id;
  std::string role;
  std::string mode;
  Position applied;
  std::string digest;
  std::int64_t clock_us = 0;
  std::string membership;
};

// Returns whether `_cluster_meta` has the columns of 0.1; nullopt if there is no such table.
std::optional<bool> has_former_tables(SQLite::Database& database);

// Drops both tables, and creates an empty `_cluster_meta`.
void create_tables(SQLite::Database& database);

MetaRow load_row(SQLite::Database& database);
void store_row(SQLite::Database& database, const MetaRow& row);

// Returns the outcome for ClusterKeys, which 0.1 gives ClusterMeta::clock_us as the time.
KeyedOutcome former_outcome(const IdempotencyKey& key, WriteReceipt receipt);

// Replaces `_cluster_meta` by the table of 0.2. `_cluster_keys` is the same in both.
void convert_tables(SQLite::Database& database);

}  // namespace quorate::door
