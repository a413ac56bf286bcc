#include "engines/postgres/postgres_shards.hpp"

#include <chrono>

#include "engines/postgres/postgres_values.hpp"

namespace quorate {
namespace {

// For creating a table on Citus's workers.
constexpr std::chrono::seconds kDistributePatience{10};

const std::string kFindShards =
    "SELECT EXISTS (SELECT FROM pg_catalog.pg_foreign_table), "
    "to_regclass('pg_catalog.pg_dist_node') IS NOT NULL";
// The same, but only for foreign tables that the open transaction may have changed.
const std::string kFindWrittenShards =
    "SELECT CASE WHEN EXISTS (SELECT FROM pg_catalog.pg_foreign_table) THEN EXISTS (SELECT FROM "
    "pg_catalog.pg_locks JOIN pg_catalog.pg_foreign_table ON ftrelid = relation "
    "WHERE pid = pg_backend_pid() AND mode NOT IN ('AccessShareLock', 'RowShareLock')) END, "
    "to_regclass('pg_catalog.pg_dist_node') IS NOT NULL";
const std::string kFindWorkers =
    "SELECT EXISTS (SELECT FROM pg_catalog.pg_dist_node WHERE groupid <> 0), "
    "EXISTS (SELECT FROM pg_catalog.pg_dist_partition WHERE logicalrelid = to_regclass($1))";

struct FoundShards {
  bool has_foreign_tables = false;
  bool has_citus = false;
  // Of Citus.
  bool has_workers = false;
  bool has_two_phase_table = false;

  bool lacks_two_phase_table() const { return has_workers && !has_two_phase_table; }
};

std::string two_phase_table(const std::string& schema) {
  return schema + "._cluster_two_phase";
}

Result<FoundShards> find_shards(PostgresConnection& connection, const std::string& sql,
                                const std::string& schema, const PostgresConnection::Stop& stop) {
  FoundShards found;
  Result<void> asked = connection.run(sql, {}, stop, [&found](const PGresult* row) {
    found.has_foreign_tables = number_at(row, 0) != 0;
    found.has_citus = number_at(row, 1) != 0;
  });
  if (asked && found.has_citus) {
    const Value table = two_phase_table(schema);
    asked = connection.run(kFindWorkers, {&table}, stop, [&found](const PGresult* row) {
      found.has_workers = number_at(row, 0) != 0;
      found.has_two_phase_table = number_at(row, 1) != 0;
    });
  }
  if (!asked) return fail(asked);
  return found;
}

// The table can hold no row, so every role may insert. Some settings make Citus take a new table by
// itself.
Result<void> create_two_phase_table(PostgresConnection& connection, const std::string& schema) {
  const std::string table = two_phase_table(schema);
  const Value name = table;
  Result<void> done = connection.send_begin("BEGIN");
  const auto send = [&](const std::string& sql, const std::vector<const Value*>& values = {}) {
    if (done) done = connection.send_command(sql, values);
  };
  send("CREATE TABLE IF NOT EXISTS " + table + " (id integer PRIMARY KEY CHECK (false))");
  send("GRANT INSERT ON " + table + " TO PUBLIC");
  send(
      "SELECT create_distributed_table($1::regclass, 'id', shard_count => 1) WHERE NOT EXISTS "
      "(SELECT FROM pg_catalog.pg_dist_partition WHERE logicalrelid = $1::regclass)",
      {&name});
  if (done)
    done = connection.run("COMMIT", {}, PostgresConnection::cancel_after(kDistributePatience));
  const Result<void> settled = connection.settle();
  return done ? settled : done;
}

}  // namespace

Result<void> prepare_two_phases(PostgresConnection& connection, const std::string& schema) {
  Result<FoundShards> found = find_shards(connection, kFindShards, schema, {});
  if (!found) return fail(found);
  if (found->has_two_phase_table) return {};
  if (!found->has_workers) {
    return fail(ErrorCode::sql_error,
                "Citus has no workers yet. Connect to the database itself to add the first one.");
  }
  Result<void> created = create_two_phase_table(connection, schema);
  if (created) return created;
  // Another session may have been first.
  found = find_shards(connection, kFindShards, schema, {});
  if (found && found->has_two_phase_table) return {};
  return fail(created.error().code,
              "Writes are refused, because Citus's workers could commit them in part. To prevent "
              "that, Quorate must create the distributed table " +
                  two_phase_table(schema) + " on the coordinator. " + created.error().message);
}

Result<ShardSurvey> set_up_shards(PostgresConnection& connection, const std::string& schema) {
  const Result<FoundShards> found = find_shards(connection, kFindShards, schema, {});
  if (!found) return fail(found);
  ShardSurvey survey{.has_shards = found->has_foreign_tables || found->has_citus};
  if (found->has_foreign_tables) {
    survey.warnings.emplace_back(
        "The database has foreign tables, whose servers commit separately. If the commit of a "
        "write to them fails, its outcome is unknown, and it may be applied in part.");
  }
  if (found->lacks_two_phase_table()) {
    if (auto prepared = prepare_two_phases(connection, schema); !prepared)
      survey.warnings.push_back(prepared.error().message);
  }
  return survey;
}

Result<CommitKind> enlist_shards(PostgresConnection& connection, const std::string& schema,
                                 const PostgresConnection::Stop& stop) {
  if (auto sent = connection.send_command("SET CONSTRAINTS ALL IMMEDIATE"); !sent)
    return fail(sent);
  const Result<FoundShards> found = find_shards(connection, kFindWrittenShards, schema, stop);
  if (!found) return fail(found);
  if (found->lacks_two_phase_table()) return CommitKind::refused;
  // If one worker has all changes, Citus commits there first, without preparing. It uses two phases
  // for any transaction that copies rows from the coordinator, even none.
  if (found->has_two_phase_table) {
    const Result<void> sent = connection.send_command("INSERT INTO " + two_phase_table(schema) +
                                                      " SELECT * FROM generate_series(1, 0)");
    if (!sent) return fail(sent);
  }
  return found->has_foreign_tables ? CommitKind::piecemeal : CommitKind::atomic;
}

}  // namespace quorate
