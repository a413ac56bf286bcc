// How a connection to PostgreSQL begins, and which server counts as the leader.
#include <algorithm>
#include <chrono>
#include <cstring>
#include <map>
#include <mutex>

#include "engines/postgres/postgres_connection.hpp"
#include "engines/postgres/postgres_error.hpp"
#include "engines/postgres/postgres_values.hpp"

namespace quorate {
namespace {

// The forms of values that postgres_values.hpp reads.
constexpr const char* kSettings =
    "-c TimeZone=UTC -c DateStyle=ISO -c IntervalStyle=iso_8601 -c bytea_output=hex "
    "-c extra_float_digits=1 -c idle_in_transaction_session_timeout=60000";

struct FreeOptions {
  void operator()(PQconninfoOption* options) const { PQconninfoFree(options); }
};

// How long a server may take to say which timeline it follows.
constexpr std::chrono::seconds kOpeningPatience{3};

// A log segment's name begins with the timeline. A database that was restored into another cluster
// has a history of its own.
const std::string kLeader =
    "SELECT ('x' || left(pg_walfile_name(pg_current_wal_flush_lsn()), 8))::bit(32)::int, "
    "system_identifier FROM pg_control_system()";

// The latest timeline that this process has seen, by PostgreSQL's identifier of the cluster.
std::shared_ptr<std::atomic<std::uint64_t>> latest_timeline_of(std::int64_t cluster) {
  static std::mutex mutex;
  static std::map<std::int64_t, std::shared_ptr<std::atomic<std::uint64_t>>> known;
  const std::lock_guard lock(mutex);
  auto& latest = known[cluster];
  if (!latest) latest = std::make_shared<std::atomic<std::uint64_t>>(0);
  return latest;
}

// What the URI says of an option; empty if nothing. Error: malformed_request.
Result<std::string> option_in(const std::string& uri, const char* name) {
  char* problem = nullptr;
  const std::unique_ptr<PQconninfoOption, FreeOptions> options(
      PQconninfoParse(uri.c_str(), &problem));
  if (!options) {
    // It quotes the URI, which may contain a password.
    PQfreemem(problem);
    return fail(
        ErrorCode::malformed_request,
        "The URI of the database is malformed. Write % as %25, and other special characters "
        "in the same way.");
  }
  for (const PQconninfoOption* option = options.get(); option->keyword != nullptr; ++option) {
    if (std::strcmp(option->keyword, name) == 0 && option->val != nullptr)
      return std::string(option->val);
  }
  return std::string();
}

// Returns the item at this place of a list with commas; the only one if there are no others.
std::string item_at(const std::string& list, std::size_t place) {
  std::size_t begin = 0;
  for (; place != 0 && list.contains(','); --place) {
    begin = list.find(',', begin) + 1;
    if (begin == 0) return "";
  }
  return list.substr(begin, list.find(',', begin) - begin);
}

}  // namespace

Result<std::unique_ptr<PostgresConnection>> PostgresConnection::open(const std::string& uri,
                                                                     Use use) {
  auto opened = connect(uri, use, {});
  // One that may be read anywhere serves all reads if it is no standby.
  if (!opened || (use == Use::read_anywhere && (*opened)->is_standby())) return opened;
  const Result<void> checked = (*opened)->check_leader();
  if (checked) return opened;
  // The first one that says that it leads need not be the only one.
  for (std::size_t place = 0; place < hosts_in(uri); ++place) {
    auto other = connect(uri, use, place);
    if (other && (*other)->check_leader()) return other;
  }
  return fail(checked);
}

std::size_t PostgresConnection::hosts_in(const std::string& uri) {
  std::size_t most = 1;
  for (const char* const name : {"host", "hostaddr"}) {
    const auto list = option_in(uri, name);
    if (list) most = std::max<std::size_t>(most, std::ranges::count(*list, ',') + 1);
  }
  return most;
}

void PostgresConnection::look_for_leaders(const std::string& uri) {
  const std::size_t hosts = hosts_in(uri);
  for (std::size_t place = 0; hosts > 1 && place < hosts; ++place) {
    if (auto opened = connect(uri, Use::read, place)) [[maybe_unused]]
      const Result<void> noted = (*opened)->check_leader();
  }
}

Result<std::unique_ptr<PostgresConnection>> PostgresConnection::connect(
    const std::string& uri, Use use, std::optional<std::size_t> place) {
  const Result<std::string> own = option_in(uri, "options");
  if (!own) return fail(own);
  std::string settings = kSettings + (' ' + *own);
  if (use != Use::write) settings += " -c default_transaction_read_only=on";
  std::vector<const char*> names{
      "connect_timeout", "keepalives_idle", "tcp_user_timeout",    "dbname",
      "client_encoding", "options",         "target_session_attrs"};
  // Those before `dbname` are defaults that the URI may replace.
  std::vector<const char*> values{"3",
                                  "10",
                                  "30000",
                                  uri.c_str(),
                                  "UTF8",
                                  settings.c_str(),
                                  use == Use::read_anywhere ? "prefer-standby" : "primary"};
  // An empty value would leave the whole list of the URI in place.
  constexpr const char* kDefaultPort = "5432";
  std::vector<std::string> chosen;
  for (const char* const name : {"host", "hostaddr", "port"}) {
    if (!place) break;
    names.push_back(name);
    chosen.push_back(item_at(option_in(uri, name).value_or(""), *place));
  }
  if (place && chosen.back().empty()) chosen.back() = kDefaultPort;
  for (const std::string& value : chosen) values.push_back(value.c_str());
  names.push_back(nullptr);
  values.push_back(nullptr);
  std::unique_ptr<PostgresConnection> opened(
      new PostgresConnection(PQconnectdbParams(names.data(), values.data(), 1)));
  PGconn* const connection = opened->connection_.get();
  if (PQstatus(connection) != CONNECTION_OK) return fail(lost_connection(connection));
  PQsetnonblocking(connection, 1);
  PQenterPipelineMode(connection);
  PQsetNoticeReceiver(connection, &PostgresConnection::note_notice, opened.get());
  return opened;
}

// A server that was the leader before another one took over may still run, or come back, and accept
// writes that would be lost.
Result<void> PostgresConnection::check_leader() {
  std::int64_t cluster = 0;
  const auto note = [this, &cluster](const PGresult* row) {
    timeline_ = static_cast<std::uint64_t>(std::get<std::int64_t>(value_of(row, 0, 0)));
    cluster = std::get<std::int64_t>(value_of(row, 0, 1));
  };
  const auto latest_answer = std::chrono::steady_clock::now() + kOpeningPatience;
  const auto stop = [latest_answer]() -> std::optional<Error> {
    if (std::chrono::steady_clock::now() < latest_answer) return std::nullopt;
    return Error{.code = ErrorCode::node_unavailable, .message = "PostgreSQL does not respond."};
  };
  if (auto asked = run(kLeader, {}, stop, note); !asked) return asked;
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

void PostgresConnection::note_notice(void* connection, const PGresult* notice) {
  const char* const severity = PQresultErrorField(notice, PG_DIAG_SEVERITY_NONLOCALIZED);
  if (severity != nullptr && std::strcmp(severity, "WARNING") == 0)
    static_cast<PostgresConnection*>(connection)->has_warned_ = true;
}

}  // namespace quorate
