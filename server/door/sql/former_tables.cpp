#include "server/door/sql/former_tables.hpp"

#include <SQLiteCpp/Column.h>
#include <SQLiteCpp/Statement.h>
#include <SQLiteCpp/VariadicBind.h>

#include <utility>

#include "server/door/rows/cluster_meta.hpp"

namespace quorate::door {
namespace {

constexpr const char* kColumns =
    "id,cluster_id,node_id,role,mode,applied_index,applied_term,digest,clock_us,membership";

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

KeyedOutcome former_outcome(const IdempotencyKey& key, WriteReceipt receipt) {
  return {.key = key.key,
          .keep_us = key.keep_us,
          .bytes = encode(KeptOutcome{.request = key.request, .receipt = std::move(receipt)})};
}

void convert_tables(SQLite::Database& database) {
  const MetaRow row = load_row(database);
  database.exec("DROP TABLE _cluster_meta");
  create_meta_table(database);
  // Keys expire by elapsed_us from now on, so it starts at the clock by which they were stored.
  insert_row(database,
             std::string("INSERT INTO _cluster_meta (") + kColumns +
                 ", elapsed_us) VALUES (1, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?8)",
             row);
}

}  // namespace quorate::door
