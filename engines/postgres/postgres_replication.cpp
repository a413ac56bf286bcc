#include "engines/postgres/postgres_replication.hpp"

#include <chrono>
#include <utility>

#include "engines/postgres/postgres_uri.hpp"
#include "engines/postgres/postgres_values.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kReplicationPatience{3};

// No transaction has the number 0.
const std::string kTouch =
    "INSERT INTO _cluster_commits (session, number) SELECT pg_backend_pid(), 0 "
    "FROM set_config('synchronous_commit', 'local', true) "
    "ON CONFLICT (session, number) DO UPDATE SET written = excluded.written";

// Subscribers and archivers are no standbys. One that has reconnected may be listed twice for a
// while, which only shows if it has a name.
const std::string kStandbys =
    "SELECT DISTINCT ON (application_name, client_addr, "
    "CASE application_name WHEN 'walreceiver' THEN pid END) " +
    kStandbyName +
    " AS name, (flush_lsn - '0/0'::pg_lsn)::bigint AS stored, "
    "(replay_lsn - '0/0'::pg_lsn)::bigint AS applied FROM pg_stat_replication "
    "WHERE state = 'streaming' AND flush_lsn IS NOT NULL AND replay_lsn IS NOT NULL "
    "AND NOT EXISTS (SELECT FROM pg_replication_slots "
    "WHERE active_pid = pid AND slot_type = 'logical') "
    "ORDER BY application_name, client_addr, CASE application_name WHEN 'walreceiver' THEN pid "
    "END, backend_start DESC";

// How many standbys a commit waits for: "ANY 2 (a, b)", "FIRST 2 (a, b)", "2 (a, b)" or "a, b".
const std::string kAwaited =
    "CASE current_setting('synchronous_standby_names') WHEN '' THEN 0 ELSE coalesce(substring("
    "current_setting('synchronous_standby_names') FROM '(?i)^ *(?:any|first)? *([0-9]+) *[(]')"
    "::int, 1) END";

// One row for each standby, or one without.
std::string replication_sql(const PostgresService& service) {
  return "SELECT " + service.index_sql() + ", " + service.timeline_sql() +
         ", pg_has_role('pg_read_all_stats', 'USAGE'), current_setting('fsync')::boolean, "
         "current_setting('synchronous_standby_names'), " +
         kAwaited +
         ", (SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming' "
         "AND sync_state IN ('sync', 'quorum')), name, stored, applied "
         "FROM (SELECT) AS leader LEFT JOIN (" +
         kStandbys + ") AS standbys ON true";
}

struct LeaderSettings {
  bool shows_standbys = false;
  bool has_fsync = false;
  std::string standby_names;
  // Standbys that a commit waits for, and those that could confirm it.
  std::size_t awaited = 0;
  std::size_t confirming = 0;
};

std::string find_missing_setting(const LeaderSettings& settings, std::size_t needed) {
  if (!settings.has_fsync) return "--mode needs fsync = on in PostgreSQL.";
  if (settings.awaited >= needed) return "";
  const std::string number = std::to_string(needed);
  return "--mode needs synchronous_standby_names to wait for " + number +
         (needed == 1 ? " standby" : " standbys") + ", but it is '" + settings.standby_names +
         "'. Set it to 'ANY " + number +
         " (*)' or, under Patroni, set synchronous_mode: true and synchronous_node_count: " +
         number + '.';
}

class PostgresReplication final : public ReplicationView {
 public:
  PostgresReplication(std::string uri, std::size_t hosts)
      : uri_(std::move(uri)), hosts_(hosts), service_(PostgresService::at(uri_)) {}

  std::size_t named_servers() const override { return hosts_; }

  Result<Replication> look(std::size_t awaited) override {
    if (!service_.has_log) {
      return fail(ErrorCode::malformed_request,
                  "--mode needs pg_current_wal_flush_lsn() and pg_walfile_name(), which this "
                  "database lacks or denies to the login. Grant them, or leave out "
                  "--mode and give --db-servers 1.");
    }
    Replication replication;
    LeaderSettings settings;
    if (auto asked = ask(replication, settings); !asked) return fail(asked);
    if (!settings.shows_standbys && awaited != 0) {
      return fail(ErrorCode::malformed_request,
                  "--mode needs to see PostgreSQL's standbys. GRANT pg_monitor to the login.");
    }
    replication.missing_setting = find_missing_setting(settings, awaited);
    if (settings.shows_standbys && settings.confirming < settings.awaited) {
      replication.obstacle =
          "PostgreSQL would wait for a missing standby, because "
          "synchronous_standby_names is '" +
          settings.standby_names + "'.";
    }
    return replication;
  }

  // A standby reports whenever it receives something. The index that it is asked for may also lie
  // within a record whose rest the leader has not written yet.
  void prompt() override {
    if (connection_ && !connection_->is_lost()) [[maybe_unused]]
      const Result<void> touched = touch_log(*connection_);
  }

 private:
  Result<void> ask(Replication& replication, LeaderSettings& settings) {
    if (!connection_ || connection_->is_lost()) {
      connection_.reset();
      auto opened = PostgresConnection::open(uri_, PostgresConnection::Use::write);
      if (!opened) return fail(opened);
      connection_ = std::move(*opened);
    }
    replication.leader = connection_->server_address();
    const auto add = [&](const PGresult* row) {
      settings = {.shows_standbys = number_at(row, 2) != 0,
                  .has_fsync = number_at(row, 3) != 0,
                  .standby_names = PQgetvalue(row, 0, 4),
                  .awaited = number_at(row, 5),
                  .confirming = number_at(row, 6)};
      replication.position = {.index = number_at(row, 0), .term = number_at(row, 1)};
      if (PQgetisnull(row, 0, 7) != 0) return;
      replication.standbys.push_back({.name = PQgetvalue(row, 0, 7),
                                      .stored = number_at(row, 8),
                                      .applied = number_at(row, 9)});
    };
    return connection_->run(replication_sql(service_), {},
                            connection_->abandon_after(kReplicationPatience), add);
  }

  const std::string uri_;
  const std::size_t hosts_;
  const PostgresService& service_;
  std::unique_ptr<PostgresConnection> connection_;
};

}  // namespace

Result<std::unique_ptr<ReplicationView>> open_postgres_replication(const EngineOptions& options) {
  const Result<PostgresUri> uri = PostgresUri::parse(options.uri);
  if (!uri) return fail(uri);
  return std::make_unique<PostgresReplication>(options.uri, uri->hosts());
}

Result<void> touch_log(PostgresConnection& connection) {
  return connection.run(kTouch, {}, connection.abandon_after(kReplicationPatience));
}

}  // namespace quorate
