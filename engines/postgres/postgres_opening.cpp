// How a connection to PostgreSQL begins, and which server counts as the leader.
#include <array>
#include <chrono>
#include <cstring>
#include <map>
#include <mutex>

#include "engines/postgres/postgres_connection.hpp"
#include "engines/postgres/postgres_error.hpp"
#include "engines/postgres/postgres_uri.hpp"
#include "engines/postgres/postgres_values.hpp"

namespace quorate {
namespace {

// The forms of values that postgres_values.hpp reads.
constexpr const char* kSettings =
    "-c TimeZone=UTC -c DateStyle=ISO -c IntervalStyle=iso_8601 -c bytea_output=hex "
    "-c extra_float_digits=1 -c idle_in_transaction_session_timeout=60000";

// How long a server may take to say what it is.
constexpr std::chrono::seconds kOpeningPatience{3};

// A database that was restored into another cluster has a history of its own.
const std::string kClusterId = "(SELECT system_identifier FROM pg_control_system())";

// The latest timeline that this process has seen, by what identifies the cluster.
std::shared_ptr<std::atomic<std::uint64_t>> latest_timeline_of(const std::string& cluster) {
  static std::mutex mutex;
  static std::map<std::string, std::shared_ptr<std::atomic<std::uint64_t>>> known;
  const std::lock_guard lock(mutex);
  auto& latest = known[cluster];
  if (!latest) latest = std::make_shared<std::atomic<std::uint64_t>>(0);
  return latest;
}

}  // namespace

Result<std::unique_ptr<PostgresConnection>> PostgresConnection::open(const std::string& uri,
                                                                     Use use) {
  const Result<PostgresUri> parsed = PostgresUri::parse(uri);
  if (!parsed) return fail(parsed);
  const PostgresService& service = PostgresService::at(uri);
  std::optional<Error> problem;
  // A pooler tells libpq the role that its server had when it first connected.
  if (!service.has_pooler) {
    auto opened = connect(uri, use, {});
    const Result<void> checked = opened ? (*opened)->check_server(uri, use) : fail(opened);
    if (checked) return opened;
    if (!opened && service.is_probed) return opened;
    if (!service.has_pooler) problem = checked.error();
  }
  // The first one that says that it leads need not be the only one.
  std::unique_ptr<PostgresConnection> leader;
  for (std::size_t place = 0; place < parsed->hosts(); ++place) {
    auto other = connect(uri, use, place);
    const Result<void> checked = other ? (*other)->check_server(uri, use) : fail(other);
    if (checked && (use != Use::read_anywhere || (*other)->is_standby())) return other;
    if (checked) leader = std::move(*other);
    // That a standby does not lead says least.
    const bool says_more = !problem || (other && !checked && !(*other)->is_standby());
    if (!checked && says_more) problem = checked.error();
  }
  if (leader) return leader;
  return fail(problem.value_or(Error{}));
}

void PostgresConnection::look_for_leaders(const std::string& uri) {
  const Result<PostgresUri> parsed = PostgresUri::parse(uri);
  const std::size_t hosts = parsed ? parsed->hosts() : 0;
  for (std::size_t place = 0; hosts > 1 && place < hosts; ++place) {
    if (auto opened = connect(uri, Use::read, place)) [[maybe_unused]]
      const Result<void> noted = (*opened)->check_server(uri, Use::read);
  }
}

Result<std::unique_ptr<PostgresConnection>> PostgresConnection::connect(
    const std::string& uri, Use use, std::optional<std::size_t> place) {
  const Result<PostgresUri> parsed = PostgresUri::parse(uri);
  if (!parsed) return fail(parsed);
  PostgresService& service = PostgresService::at(uri);
  const std::string settings = kSettings + (' ' + parsed->options());
  const bool sends_options = !service.refuses_options;
  if (!sends_options && settings_in(settings).has_others) {
    return fail(ErrorCode::malformed_request,
                "Behind this pooler, `options` and PGOPTIONS can only hold -c NAME=VALUE.");
  }
  const char* const read_only = use == Use::write ? "" : " -c default_transaction_read_only=on";
  const std::string target = parsed->with(sends_options ? settings + read_only : "", place);
  const char* const wanted = use == Use::read_anywhere ? "prefer-standby" : "primary";
  // Those before `dbname` are defaults that the URI may replace.
  const std::array<const char*, 7> names{"connect_timeout",
                                         "keepalives_idle",
                                         "tcp_user_timeout",
                                         "dbname",
                                         "client_encoding",
                                         "target_session_attrs",
                                         nullptr};
  const std::array<const char*, 7> values{
      "3", "10", "30000", target.c_str(), "UTF8", place ? "any" : wanted, nullptr};
  std::unique_ptr<PostgresConnection> opened(
      new PostgresConnection(PQconnectdbParams(names.data(), values.data(), 1), service));
  PGconn* const connection = opened->connection_.get();
  if (PQstatus(connection) != CONNECTION_OK) {
    // PgBouncer has several messages with these words. libpq has no SQLSTATE for a connection that
    // was refused.
    const std::string_view message = PQerrorMessage(connection);
    const bool is_about_options =
        message.contains("unsupported") && message.contains("startup parameter");
    if (!sends_options || !is_about_options) return fail(lost_connection(connection));
    service.refuses_options = service.has_pooler = true;
    return connect(uri, use, place);
  }
  PQsetnonblocking(connection, 1);
  PQenterPipelineMode(connection);
  PQsetNoticeReceiver(connection, &PostgresConnection::note_notice, opened.get());
  opened->is_pooled_ = !sends_options;
  opened->options_ = settings;
  return opened;
}

Result<void> PostgresConnection::check_server(const std::string& uri, Use use) {
  // A pooler makes up the process id that it tells its clients.
  const auto note = [this](const PGresult* row) {
    process_id_ = static_cast<std::int64_t>(number_at(row, 0));
    is_pooled_ = is_pooled_ || process_id_ != PQbackendPID(connection_.get());
    was_standby_ = number_at(row, 1) != 0;
  };
  const Stop stop = abandon_after(kOpeningPatience);
  // Until this is answered, nothing may be prepared: the pooler's session could have it already.
  Result<void> asked = send("SELECT pg_backend_pid(), pg_is_in_recovery()", {});
  if (asked) asked = sync();
  if (asked) asked = read_rest(stop, note);
  if (asked) asked = finish(stop);
  if (!asked) return asked;
  if (is_pooled_) service_.has_pooler = true;
  if (was_standby_ && use != Use::read_anywhere) {
    return fail(ErrorCode::node_unavailable,
                "No PostgreSQL server accepts writes: " + server_address() + " is a standby.");
  }
  // One that may be read anywhere serves all reads if it is no standby.
  if (!was_standby_) {
    if (auto probed = probe_functions(stop); !probed) return probed;
    if (auto checked = check_leader(uri, stop); !checked) return checked;
  }
  if (is_pooled_) write_preamble();
  return {};
}

Result<void> PostgresConnection::probe_functions(const Stop& stop) {
  if (service_.is_probed) return {};
  const std::array<std::pair<std::string, std::atomic<bool>*>, 3> probes{
      {{service_.timeline_sql(), &service_.has_log},
       {kClusterId, &service_.has_cluster_id},
       {"pg_advisory_xact_lock_shared(hashtext('_cluster_keys'), 0), pg_advisory_unlock_all()",
        &service_.has_advisory_locks}}};
  for (const auto& [call, has_it] : probes) {
    Result<void> called = send("SELECT " + call, {});
    if (called) called = sync();
    if (called) called = read_rest(stop);
    if (!called && (is_lost() || !is_missing_function(failure_))) return called;
    if (!called) *has_it = false;
    if (auto finished = finish(stop); !finished) return finished;
  }
  service_.is_probed = true;
  return {};
}

// A server that was the leader before another one took over may still run, or come back, and accept
// writes that would be lost.
Result<void> PostgresConnection::check_leader(const std::string& uri, const Stop& stop) {
  std::string cluster = uri;
  const auto note = [this, &cluster](const PGresult* row) {
    timeline_ = number_at(row, 0);
    if (PQgetisnull(row, 0, 1) == 0) cluster = PQgetvalue(row, 0, 1);
  };
  const bool has_id = service_.has_log && service_.has_cluster_id;
  const std::string sql =
      "SELECT " + service_.timeline_sql() + ", " + (has_id ? kClusterId : "NULL");
  if (auto asked = run(sql, {}, stop, note); !asked) return asked;
  const auto latest = latest_timeline_of(cluster);
  std::uint64_t known = *latest;
  while (known < timeline_ && !latest->compare_exchange_weak(known, timeline_)) {
  }
  latest_timeline_ = latest;
  if (!is_outdated()) return {};
  return fail(ErrorCode::node_unavailable,
              "PostgreSQL at " + server_address() +
                  " was the leader before another server took over " + "(timeline " +
                  std::to_string(timeline_) + " instead of " + std::to_string(known) +
                  "). Stop it. If it is to be used after all, restart Quorate.");
}

// The pooler may lead each transaction to another server. If that is not the leader any more, the
// cast fails.
void PostgresConnection::write_preamble() {
  preamble_ = "SELECT pg_backend_pid()";
  if (!was_standby_) {
    const std::string has_changed =
        service_.has_log ? service_.timeline_sql() + " <> " + std::to_string(timeline_) : "false";
    preamble_ += ", (CASE WHEN pg_is_in_recovery() THEN 'no leader' WHEN " + has_changed +
                 " THEN 'another leader' ELSE '0' END)::int";
  }
  for (auto& [name, value] : settings_in(options_).values) {
    preamble_values_.emplace_back(std::move(name));
    preamble_values_.emplace_back(std::move(value));
    const std::size_t count = preamble_values_.size();
    preamble_ +=
        ", set_config($" + std::to_string(count - 1) + ", $" + std::to_string(count) + ", true)";
  }
}

void PostgresConnection::note_notice(void* connection, const PGresult* notice) {
  const char* const severity = PQresultErrorField(notice, PG_DIAG_SEVERITY_NONLOCALIZED);
  if (severity != nullptr && std::strcmp(severity, "WARNING") == 0)
    static_cast<PostgresConnection*>(connection)->has_warned_ = true;
}

}  // namespace quorate
