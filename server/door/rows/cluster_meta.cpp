#include "server/door/rows/cluster_meta.hpp"

#include <SQLiteCpp/Database.h>
#include <sqlite3.h>

namespace quorate {
namespace {

// The SQL comments are for people who look at the schema.
constexpr const char* kCreate = R"(CREATE TABLE IF NOT EXISTS _cluster_meta (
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

}  // namespace

std::optional<ClusterMeta> load_meta(SQLite::Database& database) {
  if (!database.tableExists("_cluster_meta")) return std::nullopt;
  SQLite::Statement row(
      database,
      "SELECT cluster_id, node_id, role, mode, applied_index, applied_term, digest, clock_us, "
      "membership, elapsed_us, accounts FROM _cluster_meta WHERE id = 1");
  if (!row.executeStep()) return std::nullopt;
  ClusterMeta meta;
  meta.cluster_id = row.getColumn(0).getString();
  meta.node_id = row.getColumn(1).getString();
  meta.role = row.getColumn(2).getString();
  meta.mode = parse_mode(row.getColumn(3).getString()).value_or(ConsistencyMode::quorum);
  meta.applied.index = static_cast<std::uint64_t>(row.getColumn(4).getInt64());
  meta.applied.term = static_cast<std::uint64_t>(row.getColumn(5).getInt64());
  meta.digest = parse_digest(row.getColumn(6).getString());
  meta.clock_us = row.getColumn(7).getInt64();
  meta.membership = parse_membership(row.getColumn(8).getString()).value_or(Membership{});
  meta.elapsed_us = row.getColumn(9).getInt64();
  meta.accounts = row.getColumn(10).getString();
  return meta;
}

std::uint64_t load_log_base(SQLite::Database& database) {
  if (!database.tableExists("_cluster_meta")) return 0;
  SQLite::Statement row(database, "SELECT log_base FROM _cluster_meta WHERE id = 1");
  return row.executeStep() ? static_cast<std::uint64_t>(row.getColumn(0).getInt64()) : 0;
}

void create_meta_table(SQLite::Database& database) {
  database.exec(kCreate);
}

void store_meta(SQLite::Database& database, const ClusterMeta& meta) {
  database.exec("SAVEPOINT store_meta");
  create_meta_table(database);
  SQLite::Statement insert(
      database,
      "INSERT OR REPLACE INTO _cluster_meta (id, cluster_id, node_id, role, mode, applied_index, "
      "applied_term, digest, clock_us, elapsed_us, membership, accounts) VALUES (1, ?, ?, ?, ?, 0, "
      "0, '', 0, 0, ?, ?)");
  insert.bind(1, meta.cluster_id);
  insert.bind(2, meta.node_id);
  insert.bind(3, meta.role);
  insert.bind(4, std::string(to_string(meta.mode)));
  insert.bind(5, to_text(meta.membership));
  insert.bind(6, meta.accounts.data(), static_cast<int>(meta.accounts.size()));
  insert.exec();
  MetaUpdate(database).run(meta, 0);
  database.exec("RELEASE store_meta");
}

void store_membership(SQLite::Database& database, const Membership& membership) {
  SQLite::Statement update(database, "UPDATE _cluster_meta SET membership = ? WHERE id = 1");
  update.bind(1, to_text(membership));
  update.exec();
}

void store_accounts(SQLite::Database& database, const std::string& accounts) {
  SQLite::Statement update(database, "UPDATE _cluster_meta SET accounts = ? WHERE id = 1");
  update.bind(1, accounts.data(), static_cast<int>(accounts.size()));
  update.exec();
}

MetaUpdate::MetaUpdate(SQLite::Database& database)
    : statement_(database,
                 "UPDATE _cluster_meta SET mode = ?, applied_index = ?, applied_term = ?, digest = "
                 "?, clock_us = ?, elapsed_us = ?, log_base = ? WHERE id = 1") {}

void MetaUpdate::run(const ClusterMeta& meta, std::uint64_t log_base) {
  statement_.bind(1, std::string(to_string(meta.mode)));
  statement_.bind(2, static_cast<std::int64_t>(meta.applied.index));
  statement_.bind(3, static_cast<std::int64_t>(meta.applied.term));
  statement_.bind(4, to_string(meta.digest));
  statement_.bind(5, meta.clock_us);
  statement_.bind(6, meta.elapsed_us);
  statement_.bind(7, static_cast<std::int64_t>(log_base));
  statement_.exec();
  statement_.reset();
}

}  // namespace quorate
