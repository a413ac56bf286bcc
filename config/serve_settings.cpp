#include <algorithm>
#include <array>
#include <ranges>

#include "base/util/ascii.hpp"
#include "config/access_settings.hpp"
#include "config/backup_settings.hpp"
#include "config/core_settings.hpp"
#include "config/log_settings.hpp"
#include "config/notification_settings.hpp"
#include "config/setting_makers.hpp"
#include "config/setting_values.hpp"
#include "config/subscriber_settings.hpp"
#include "core/cluster/membership.hpp"
#include "core/data/transaction_limit.hpp"
#include "core/storage/replicated_engine.hpp"

namespace quorate {

namespace {

Applied apply_listen(ServeConfig& config, std::string_view given) {
  const Parsed<ListenAddress> address = parse_listen_address(given);
  if (!address) return std::unexpected(address.error());
  config.http.address = address->host;
  config.http.port = address->port;
  return {};
}

// SQLite has other names for databases. As a path they would create a file of that name.
bool is_file_path(std::string_view name) {
  return !name.starts_with(":memory:") && !name.starts_with("file:");
}

Applied apply_database(ServeConfig& config, std::string_view given) {
  // Such a URI may name several hosts.
  if (given.contains("://")) {
    config.databases.emplace_back(given);
    return {};
  }
  for (const auto part : std::views::split(given, ',')) {
    if (part.empty()) return std::unexpected("must not be empty");
    const std::string_view path(part);
    if (!is_file_path(path)) return std::unexpected("must be the path of a file");
    config.databases.emplace_back(path);
  }
  if (given.empty()) return std::unexpected("must not be empty");
  return {};
}

constexpr std::uint64_t kMostDatabaseServers = 100;

Applied apply_mode(ServeConfig& config, std::string_view given) {
  const std::optional<ConsistencyMode> mode = parse_mode(given);
  if (!mode) return std::unexpected("must be quorum or dual_write");
  config.cluster.mode = *mode;
  return {};
}

// Accepts one or more origins, separated by commas, in the form that browsers send:
// SCHEME://HOST[:PORT].
Applied apply_database_domain(ServeConfig& config, std::string_view given) {
  const auto is_allowed = [](char c) { return is_letter_or_digit(c) || c == '-' || c == '.'; };
  if (!std::ranges::all_of(given, is_allowed) || given.starts_with('.') || given.ends_with('.'))
    return std::unexpected("must be a domain such as db.example.com, without a scheme or a port");
  config.http.database_domain = to_lower(given);
  return {};
}

Applied apply_cors_origins(ServeConfig& config, std::string_view given) {
  std::vector<std::string>& origins = config.http.cors_origins;
  while (!given.empty()) {
    const std::string_view origin = given.substr(0, given.find(','));
    given.remove_prefix(std::min(given.size(), origin.size() + 1));
    const std::size_t host = origin.find("://") + 3;
    const bool is_origin = origin.find("://") != std::string_view::npos && host < origin.size() &&
                           origin.find_first_of("/ *", host) == std::string_view::npos;
    if (origin != "*" && !is_origin)
      return std::unexpected("must be \"*\" or origins like https://app.example:8443");
    origins.emplace_back(origin);
  }
  if (origins.size() > 1 && std::ranges::find(origins, "*") != origins.end()) {
    return std::unexpected("must be \"*\" alone, or origins without it");
  }
  return {};
}

Applied apply_node_id(ServeConfig& config, std::string_view given) {
  if (!is_node_id(given))
    return std::unexpected("must be 1 to 64 letters, digits, '-', '_' and '.'");
  config.cluster.member.id = given;
  return {};
}

Applied apply_peer_listen(ServeConfig& config, std::string_view given) {
  const Parsed<ListenAddress> address = parse_listen_address(given);
  if (!address) return std::unexpected(address.error());
  config.cluster.member.listen_host = address->host;
  config.cluster.member.listen_port = address->port;
  return {};
}

// Accepts one or more nodes, separated by commas: n1=HOST:PORT,n2=HOST:PORT.
Applied apply_cluster(ServeConfig& config, std::string_view given) {
  while (!given.empty()) {
    const std::string_view part = given.substr(0, given.find(','));
    given.remove_prefix(std::min(given.size(), part.size() + 1));
    const std::size_t equals = part.find('=');
    const std::string_view id = part.substr(0, equals);
    const bool complete = equals != std::string_view::npos && is_node_id(id);
    if (!complete || !parse_listen_address(part.substr(equals + 1)))
      return std::unexpected("must be a list like n1=HOST:PORT,n2=HOST:PORT");
    config.cluster.member.initial.emplace_back(id, part.substr(equals + 1));
  }
  return {};
}

Applied apply_join(ServeConfig& config, std::string_view given) {
  if (auto address = parse_listen_address(given); !address) return std::unexpected(address.error());
  config.cluster.member.join.emplace_back(given);
  return {};
}

void add_member_settings(std::vector<Setting>& settings) {
  const std::string group = "Cluster of processes";
  settings.push_back(
      {.name = "node-id",
       .group = group,
       .value_name = "ID",
       .documentation = "Makes this process one node of a cluster of processes, by this name.",
       .default_text = {},
       .apply = apply_node_id});
  settings.push_back(
      {.name = "peer-listen",
       .group = group,
       .value_name = "HOST:PORT",
       .documentation = "Where this node listens for the others. Let only them reach it.",
       .default_text = {},
       .apply = apply_peer_listen});
  settings.push_back(text(
      "peer-advertise", group, "HOST:PORT",
      [](ServeConfig& c) -> auto& { return c.cluster.member.advertise; },
      "Where the others reach this node, if not where it listens."));
  settings.push_back({.name = "cluster",
                      .group = group,
                      .value_name = "ID=HOST:PORT,...",
                      .documentation = "The nodes that bootstrap the cluster, this one included, "
                                       "in the same order on each; the "
                                       "first is the preferred leader.",
                      .default_text = {},
                      .is_list = true,
                      .apply = apply_cluster});
  settings.push_back(
      {.name = "join",
       .group = group,
       .value_name = "HOST:PORT",
       .documentation =
           "The peer port of a node of a cluster to join. May be repeated, to try several nodes.",
       .default_text = {},
       .is_list = true,
       .apply = apply_join});
  settings.push_back(text(
      "witness-lock", group, "DIR",
      [](ServeConfig& c) -> auto& { return c.cluster.member.witness_lock; },
      "For two nodes: a directory on storage that both reach. The node that holds its lock hosts a "
      "witness, "
      "the third vote."));
  settings.push_back(
      {.name = "dual-write-degrade",
       .group = group,
       .value_name = "true|false",
       .documentation = "dual_write continues without a data node that is down, if a majority can "
                        "record it, and includes it again once it has caught up.",
       .default_text = "false",
       .apply =
           boolean_setter([](ServeConfig& c) -> auto& { return c.cluster.dual_write_degrade; })});
}

void add_basic_settings(std::vector<Setting>& settings) {
  const std::string group = "Server and nodes";
  settings.push_back({.name = "listen",
                      .group = group,
                      .value_name = "HOST:PORT",
                      .documentation = "The address to serve HTTP on. Port 0 picks a free one.",
                      .default_text = "127.0.0.1:8080",
                      .apply = apply_listen});
  settings.push_back(
      {.name = "db",
       .group = group,
       .value_name = "PATH",
       .documentation =
           "The database of a node. Give it once for each node of this process: n1, "
           "the preferred leader, then n2, n3 and so on, best on different disks. An "
           "existing database given first becomes the data of a new cluster. Each "
           "node keeps its replicated log beside it, in the directory PATH-log. In the "
           "environment, separate them by commas. With --engine postgres: "
           "postgresql://HOST,HOST/DATABASE.",
       .default_text = {},
       .is_list = true,
       .apply = apply_database});
  settings.push_back(text(
      "data-dir", group, "DIR", [](ServeConfig& c) -> auto& { return c.data_directory; },
      "Without --db: where the nodes of this process are kept, each in a directory of its own with "
      "data.db and the directory data.db-log. A witness keeps only a log there."));
  settings.push_back(
      {.name = "mode",
       .group = group,
       .value_name = "quorum|dual_write",
       .documentation =
           "What a write needs in a new cluster: a majority of the nodes, or every one. `quorate "
           "config set mode` switches an existing cluster, whose nodes do not start with another "
           "one. With --engine "
           "postgres, it counts PostgreSQL's servers; a single one has no mode by default.",
       .default_text = "quorum",
       .apply = apply_mode});
  Setting servers = count(
      "db-servers", group, kMostDatabaseServers,
      [](ServeConfig& c) -> auto& { return c.database_servers; },
      "With --engine postgres: how many servers PostgreSQL has, including the leader. "
      "By default, as many as --db names.");
  servers.default_text = {};
  settings.push_back(std::move(servers));
  settings.push_back(text(
      "cluster-id", group, "ID", [](ServeConfig& c) -> auto& { return c.cluster.cluster_id; },
      "The cluster that the databases must belong to. A new cluster gets this id, or a random one "
      "if none is given."));
  settings.push_back(text(
      "engine", group, "NAME", [](ServeConfig& c) -> auto& { return c.cluster.engine; },
      "The storage engine: sqlite, or postgres for a database that replicates itself."));
  settings.push_back(threads(
      "io-threads", group, [](ServeConfig& c) -> auto& { return c.http.io_threads; },
      "Threads that serve HTTP; 1 counts as 2."));
  settings.push_back(threads(
      "reader-threads", group, [](ServeConfig& c) -> auto& { return c.cluster.reader_threads; },
      "Threads that run queries, each with a read connection of its own to each node."));
  add_log_settings(settings, group);
  settings.push_back(
      {.name = "cors-origins",
       .group = group,
       .value_name = "ORIGIN,...",
       .documentation =
           "The origins whose web pages may use the API from a browser, or \"*\" for all.",
       .default_text = {},
       .is_list = true,
       .is_live = true,
       .apply = apply_cors_origins});
  settings.push_back(
      {.name = "database-domain",
       .group = group,
       .value_name = "DOMAIN",
       .documentation = "Requests to the host NAME.DOMAIN are for the database NAME.",
       .default_text = {},
       .is_live = true,
       .apply = apply_database_domain});
}

void add_http_settings(std::vector<Setting>& settings) {
  const std::string limits = "HTTP limits";
  constexpr std::uint64_t kMany = 100'000'000;
  const auto add = [&settings](Setting setting) { settings.push_back(std::move(setting)); };
  add(bytes(
      "max-body-bytes", limits, [](ServeConfig& c) -> auto& { return c.http.limits.body_bytes; },
      "The largest request body."));
  add(bytes(
      "max-restore-bytes", limits,
      [](ServeConfig& c) -> auto& { return c.http.limits.restore_bytes; },
      "The largest file that can be restored."));
  add(bytes(
      "max-ingest-bytes", limits,
      [](ServeConfig& c) -> auto& { return c.http.limits.ingest_bytes; },
      "The largest upload to ingest."));
  add(count(
      "max-ingests", limits, 10'000, [](ServeConfig& c) -> auto& { return c.http.limits.ingests; },
      "Maximum number of concurrent uploads, and of streams of transactions; above it, 429. A "
      "stream "
      "or WebSocket counts as an upload while it is busy."));
  add(bytes(
      "max-header-bytes", limits,
      [](ServeConfig& c) -> auto& { return c.http.limits.header_bytes; },
      "Maximum total size of a request's header fields."));
  add(bytes(
      "max-target-bytes", limits,
      [](ServeConfig& c) -> auto& { return c.http.limits.target_bytes; },
      "The longest request target: path and query string."));
  add(count(
      "max-json-depth", limits, 1'000,
      [](ServeConfig& c) -> auto& { return c.http.limits.json_depth; },
      "How deep a body may nest arrays and objects."));
  add(count(
      "max-json-values", limits, kMany,
      [](ServeConfig& c) -> auto& { return c.http.limits.json_values; },
      "Maximum number of JSON values in a body."));
  add(count(
      "max-connections", limits, 1'000'000,
      [](ServeConfig& c) -> auto& { return c.http.limits.connections; },
      "Maximum number of connections; further ones get 503. The limit on open files may lower "
      "it."));
  add(bytes(
      "max-body-memory-bytes", limits,
      [](ServeConfig& c) -> auto& { return c.http.limits.body_memory_bytes; },
      "Memory for all large request bodies that are being received; above it, 429."));
  const std::string times = "HTTP times";
  add(milliseconds(
      "idle-timeout-ms", times, [](ServeConfig& c) -> auto& { return c.http.timeouts.idle; },
      "How long a connection may be idle, or leave a response unread."));
  add(milliseconds(
      "header-timeout-ms", times, [](ServeConfig& c) -> auto& { return c.http.timeouts.header; },
      "How long a request's header may take."));
  add(milliseconds(
      "body-timeout-ms", times, [](ServeConfig& c) -> auto& { return c.http.timeouts.body; },
      "How long a request's body may take."));
  add(milliseconds(
      "stream-write-timeout-ms", times,
      [](ServeConfig& c) -> auto& { return c.http.timeouts.stream_write; },
      "How long a client may take to accept one chunk of a streamed result."));
  add(milliseconds(
      "shutdown-timeout-ms", times,
      [](ServeConfig& c) -> auto& { return c.http.timeouts.shutdown; },
      "How long requests in flight may take to finish after SIGTERM."));
  add({.name = "shutdown-delay-ms",
       .group = times,
       .value_name = "MS|off",
       .documentation =
           "How long the server keeps serving after SIGTERM while /readyz fails, so that load "
           "balancers notice. Without --node-id, it is off unless you set it.",
       .default_text = std::to_string(HttpTimeouts().shutdown_delay.count()),
       .apply = setter([](ServeConfig& c) -> auto& { return c.http.timeouts.shutdown_delay; },
                       parse_milliseconds_or_off)});
}

// Returns true if the setting applies to a witness, which has no database and takes no part in
// dual_write.
bool is_for_witness(const Setting& setting) {
  constexpr std::array<std::string_view, 27> kNames{"listen",
                                                    "tls-cert",
                                                    "tls-key",
                                                    "tls-client-ca",
                                                    "peer-cert",
                                                    "peer-key",
                                                    "peer-ca",
                                                    "ca-key",
                                                    "insecure",
                                                    "admin-token-file",
                                                    "data-dir",
                                                    "cluster-id",
                                                    "io-threads",
                                                    "log-level",
                                                    "log-format",
                                                    "node-id",
                                                    "peer-listen",
                                                    "peer-advertise",
                                                    "cluster",
                                                    "join",
                                                    "heartbeat-ms",
                                                    "election-timeout-ms",
                                                    "witness-retain-bytes",
                                                    "restart-delay-ms",
                                                    "max-restart-delay-ms",
                                                    "default-timeout-ms",
                                                    "max-timeout-ms"};
  return setting.group.starts_with("HTTP") ||
         std::ranges::find(kNames, setting.name) != kNames.end();
}

}  // namespace

const std::vector<Setting>& serve_settings() {
  static const std::vector<Setting> settings = [] {
    std::vector<Setting> all;
    add_basic_settings(all);
    add_access_settings(all);
    add_member_settings(all);
    add_backup_settings(all);
    add_subscriber_settings(all);
    add_notification_settings(all);
    add_http_settings(all);
    add_core_limits(all);
    add_database_settings(all);
    add_catch_up(all);
    add_timing(all);
    return all;
  }();
  return settings;
}

const std::vector<Setting>& witness_settings() {
  static const std::vector<Setting> settings = [] {
    std::vector<Setting> some;
    for (const Setting& setting : serve_settings()) {
      if (is_for_witness(setting)) some.push_back(setting);
    }
    return some;
  }();
  return settings;
}

std::string environment_name(std::string_view setting_name) {
  std::string name = "QUORATE_";
  for (const char c : setting_name) {
    name += c == '-' ? '_' : upper_char(c);
  }
  return name;
}

}  // namespace quorate
