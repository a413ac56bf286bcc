#include "server/door/sql/former_tables.hpp"

#include <SQLiteCpp/Column.h>
#include <SQLiteCpp/Statement.h>
#include <SQLiteCpp/VariadicBind.h>

#include <utility>

namespace quorate::door {
namespace {

constexpr const char* kColumns =
    "id,cluster_id,node_id,role,mode,applied_index,applied_term,digest,clock_us,membership";

constexpr const char* kCreateKeys = R"(CREATE TABLE _cluster_keys (
  key TEXT PRIMARY KEY,         -- an Idempotency-Key
  expires_us INTEGER NOT NULL,  -- on the clock of the transactions, _cluster_meta.clock_us
  outcome BLOB NOT NULL         -- what whoever sends the key again is answered
) WITHOUT ROWID;
CREATE INDEX _cluster_keys_expiry ON _cluster_keys (expires_us))";

constexpr const char* kCreateNextMeta = R"(CREATE TABLE _cluster_meta (
  id INTEGER PRIMARY KEY CHECK (id = 1),  -- there is one row
  cluster_id TEXT NOT NULL,
  node_id TEXT NOT NULL,                  -- whose copy of the data this is
  role TEXT NOT NULL,                     -- 'master' (the preferred leader) or 'backup'
  mode TEXT NOT NULL,                     -- 'quorum' or 'dual_write'
  applied_index INTEGER NOT NULL,         -- the last log entry that is in the data
  applied_term INTEGER NOT NULL,
  digest TEXT NOT NULL,                   -- chained over all changes: equal on equal nodes
  clock_us INTEGER NOT NULL,              -- the time that the last transaction saw, Unix time in microseconds
  elapsed_us INTEGER NOT NULL,            -- the time that has passed for transactions; keys expire by it
  membership TEXT NOT NULL,               -- one line for each member: id, instance, flags, peer address
  log_base INTEGER NOT NULL DEFAULT 0,    -- the last log entry that is in the database file without its -wal
  accounts BLOB NOT NULL DEFAULT x''      -- users and tokens
))";

constexpr std::size_t kRemovedAtLeast = 16;

void insert_row(SQLite::Database& database, const std::string& sql, const MetaRow& row) {
  SQLite::Statement insert(database, sql);
  SQLite::bind(insert, row.cluster_id, row.node_id, row.role, row.mode,
               static_cast<std::int64_t>(row.applied.index),
               static_cast<std::int64_t>(row.applied.term), row.digest, row.clock_us,
               row.membership);
  insert.exec();
}

}  // namespace

std::optional<bool> has_former_tables(SQLite::Database& database) {
  SQLite::Statement columns(database, "PRAGMA table_info(_cluster_meta)");
  std::string names;
  while (columns.executeStep())
    names += (names.empty() ? "" : ",") + columns.getColumn("name").getString();
  return names.empty() ? std::nullopt : std::optional(names == kColumns);
}

void create_tables(SQLite::Database& database) {
  database.exec("DROP TABLE IF EXISTS _cluster_meta; DROP TABLE IF EXISTS _cluster_keys");
  database.exec(std::string("CREATE TABLE _cluster_meta (") + kColumns + ", PRIMARY KEY (id))");
  database.exec(kCreateKeys);
}

MetaRow load_row(SQLite::Database& database) {
  SQLite::Statement row(database, std::string("SELECT ") + kColumns + " FROM _cluster_meta");
  if (!row.executeStep()) throw SQLite::Exception("_cluster_meta is empty");
  return {.cluster_id = row.getColumn(1).getString(),
          .node_id = row.getColumn(2).getString(),
          .role = row.getColumn(3).getString(),
          .mode = row.getColumn(4).getString(),
          .applied = {.index = static_cast<std::uint64_t>(row.getColumn(5).getInt64()),
                      .term = static_cast<std::uint64_t>(row.getColumn(6).getInt64())},
          .digest = row.getColumn(7).getString(),
          .clock_us = row.getColumn(8).getInt64(),
          .membership = row.getColumn(9).getString()};
}

void store_row(SQLite::Database& database, const MetaRow& row) {
  insert_row(database, "REPLACE INTO _cluster_meta VALUES (1, ?, ?, ?, ?, ?, ?, ?, ?, ?)", row);
}

void keep_outcome(SQLite::Database& database, const IdempotencyKey& key, std::int64_t now_us,
                  WriteReceipt receipt) {
  const std::string bytes =
      encode(KeptOutcome{.request = key.request, .receipt = std::move(receipt)});
  SQLite::Statement insert(database, "REPLACE INTO _cluster_keys VALUES (?, ?, ?)");
  SQLite::bind(insert, key.key, now_us + key.keep_us);
  insert.bind(3, bytes.data(), static_cast<int>(bytes.size()));
  insert.exec();
}

void remove_expired_keys(SQLite::Database& database, std::int64_t now_us, std::size_t added) {
  SQLite::Statement remove(database,
                           "DELETE FROM _cluster_keys WHERE key IN (SELECT key FROM _cluster_keys "
                           "WHERE expires_us <= ? ORDER BY expires_us, key LIMIT ?)");
  SQLite::bind(remove, now_us, static_cast<std::int64_t>(2 * added + kRemovedAtLeast));
  remove.exec();
}

void convert_tables(SQLite::Database& database) {
  const MetaRow row = load_row(database);
  database.exec("DROP TABLE _cluster_meta");
  database.exec(kCreateNextMeta);
  // Keys expire by elapsed_us from now on, so it starts at the clock by which they were stored.
  insert_row(database,
             std::string("INSERT INTO _cluster_meta (") + kColumns +
                 ", elapsed_us) VALUES (1, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?8)",
             row);
}

}  // namespace quorate::door
