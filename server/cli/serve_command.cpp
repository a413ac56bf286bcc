#include "server/cli/serve_command.hpp"

#include <pthread.h>
#include <spdlog/spdlog.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <iostream>
#include <stop_token>
#include <thread>

#include "base/files/file.hpp"
#include "base/files/small_files.hpp"
#include "base/process/logging.hpp"
#include "base/util/memory_budget.hpp"
#include "base/util/waiting.hpp"
#include "core/runtime/contention.hpp"
#include "server/access/first_admin.hpp"
#include "server/app/access_options.hpp"
#include "server/app/api.hpp"
#include "server/app/history_services.hpp"
#include "server/app/node_credentials.hpp"
#include "server/app/planned_stop.hpp"
#include "server/app/root_access.hpp"
#include "server/app/spare_memory.hpp"
#include "server/backup/restoring/restore_upload.hpp"
#include "server/backup/writing/roster_keeper.hpp"
#include "server/cli/bootstrap_check.hpp"
#include "server/cli/cli.hpp"
#include "server/cli/file_limit.hpp"
#include "server/cli/mode_check.hpp"
#include "server/cli/shared_database.hpp"
#include "server/cluster/cluster_member.hpp"
#include "server/cluster/embedded_cluster.hpp"
#include "server/diff/diff_workers.hpp"
#include "server/door/door.hpp"
#include "server/events/event_watch.hpp"
#include "server/health/health_notifier.hpp"
#include "server/history/webhooks/webhook_target.hpp"
#include "server/http/http_server.hpp"
#include "server/settings/settings_service.hpp"
#include "server/telemetry/trace_exporter.hpp"

namespace quorate {

namespace {

// Time to send the last responses, once every request has been completed or given up.
constexpr std::chrono::milliseconds kLastAnswers{1'000};

int report(const Error& error) {
  std::cerr << "quorate: " << error.message << std::endl;
  const bool is_configuration = error.code == ErrorCode::identity_mismatch ||
                                error.code == ErrorCode::not_found ||
                                error.code == ErrorCode::malformed_request;
  return is_configuration ? kConfigurationMistake : EXIT_FAILURE;
}

sigset_t awaited_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  for (const int signal : {SIGTERM, SIGINT, SIGHUP}) sigaddset(&signals, signal);
  return signals;
}

// All threads inherit the mask, so only sigwait() below receives these signals.
void block_awaited_signals() {
  const sigset_t signals = awaited_signals();
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
}

bool is_ending_signal_pending() {
  sigset_t pending;
  sigpending(&pending);
  return sigismember(&pending, SIGTERM) == 1 || sigismember(&pending, SIGINT) == 1;
}

// SIGHUP asks for a reload, or says that the terminal is gone that the process was started from.
void wait_for_ending_signal(const std::function<void()>& reload) {
  const bool has_terminal = isatty(STDERR_FILENO) != 0;
  const sigset_t signals = awaited_signals();
  int signal = 0;
  while (sigwait(&signals, &signal) == 0 && signal == SIGHUP) {
    if (has_terminal && isatty(STDERR_FILENO) == 0) break;
    reload();
  }
  spdlog::info("received SIG{}: finishing what is in flight", sigabbrev_np(signal));
  // A second Ctrl-C ends the process immediately.
  sigset_t interrupt;
  sigemptyset(&interrupt);
  sigaddset(&interrupt, SIGINT);
  pthread_sigmask(SIG_UNBLOCK, &interrupt, nullptr);
}

void announce(const RunningCluster& cluster, const HttpServer& server) {
  bool has_content = false;
  for (const NodeConfig& node : cluster.config().nodes) {
    // The URI of a database that replicates itself may hold a password.
    has_content = has_content || node.log.empty();
    if (node.log.empty()) continue;
    spdlog::info("node {}: {}, log {}", node.id, node.witness ? "a witness" : node.database,
                 node.log);
    has_content = has_content || !node.witness;
  }
  std::cout << "listening on " << server.url() << std::endl;
  // With TLS, it takes an authority and a login that only the user knows.
  if (!has_content || server.url().starts_with("https:")) return;
  std::cout << "try: curl " << server.url() << R"(/v1/query -H 'Content-Type: application/json' )"
            << R"(-d '{"sql":"SELECT 1 + 1 AS two"}')" << std::endl;
}

// The order matters: leave the cluster's work to others, stop accepting requests, complete those in
// progress, stop the nodes, then close the connections.
void shut_down(const ClusterServices& services, HistoryServices* history, HttpServer& server,
               std::chrono::milliseconds delay, std::chrono::milliseconds time_to_finish) {
  const Deadline deadline = std::chrono::steady_clock::now() + delay + time_to_finish;
  drain_process(services.process, services.running, services.databases.transactions().active, delay,
                deadline - time_to_finish / 2);
  services.process.stopping = true;
  server.begin_stop();
  if (history != nullptr) history->stop();
  const auto time_left = deadline - std::chrono::steady_clock::now();
  if (!server.wait_for_connections(std::chrono::ceil<std::chrono::milliseconds>(time_left))) {
    spdlog::warn("some requests were not finished in time");
  }
  services.settings.finish();
  services.databases.stop();
  if (!services.running.stop(time_to_finish)) spdlog::warn("some accepted writes got no response");
  server.wait_for_connections(kLastAnswers);
  server.stop();
}

// Ends the process when the time is up. SQLite cannot interrupt some of its functions, and a thread
// that is running one, or waits for a disk that hangs, cannot be joined. Nothing is lost, because
// every acknowledged write is durable.
class ShutdownWatchdog {
 public:
  explicit ShutdownWatchdog(std::chrono::milliseconds time)
      : thread_([time](const std::stop_token& stopped) {
          if (!sleep_unless_stopped(stopped, time)) return;
          spdlog::warn(
              "a statement or a disk does not come to an end: exiting without waiting for it");
          exit_at_once(EXIT_SUCCESS);
        }) {}

 private:
  std::jthread thread_;
};

Result<std::unique_ptr<RunningCluster>> open_cluster(const LoadedConfig& loaded,
                                                     const MemberServices& member_services) {
  const ClusterConfig& config = loaded.config.cluster;
  if (const auto engine = find_shared_engine(config.engine))
    return open_shared_database(loaded, *engine, is_ending_signal_pending);
  if (config.member.id.empty()) return EmbeddedCluster::open(config);
  return ClusterMember::open(config, member_services);
}

// Prints the token once: it is stored nowhere.
// The output of a service or a container is often kept, and read by many.
void announce_admin(const ClusterConfig& config, const std::string& token) {
  const std::filesystem::path file = directory_of(config.nodes.front().log) / "admin-token.key";
  std::error_code absent;
  std::filesystem::remove(file, absent);
  const Result<void> written = write_new_file(file, token + "\n");
  if (!written) spdlog::error("The first admin's token is not saved. {}", written.error().message);
  if (written) std::cout << "new cluster: its admin's token is in " << file.string() << std::endl;
  if (::isatty(STDOUT_FILENO) != 0) std::cout << token << std::endl;
}

LiveSettings::Values live_settings(const ServeConfig& config) {
  return {.cors = CorsPolicy(config.http.cors_origins),
          .log_requests = config.http.log_requests,
          .trusted_proxies = config.http.trusted_proxies,
          .database_domain = config.http.database_domain};
}

ApiLimits api_limits(const ServeConfig& config) {
  const HttpLimits& http = config.http.limits;
  return {.core = config.cluster.limits,
          .json = {.depth = http.json_depth, .values = http.json_values},
          .http = http,
          .history = config.history};
}

// Takes over what may change while the server runs, and names the rest.
void reload(const ReadConfig& read_config, GivenSettings given, SettingsService& settings,
            DatabaseActivities& activities) {
  auto loaded = read_config();
  if (!loaded) {
    for (const std::string& error : loaded.error()) spdlog::error("SIGHUP: {}", error);
    return spdlog::error("SIGHUP: the configuration has errors, so nothing was changed");
  }
  for (const std::string& warning : loaded->warnings) spdlog::warn("{}", warning);
  settings.reload(*loaded);
  for (const Setting& setting : serve_settings()) {
    const std::vector<std::string>& values = loaded->given[setting.name].values;
    if (given[setting.name].values == values) continue;
    if (!setting.is_live) {
      spdlog::warn("SIGHUP: the change of {} needs a restart", setting.name);
      continue;
    }
    spdlog::info("SIGHUP: {} was changed", setting.name);
  }
  set_log_level(loaded->config.log_level);
  activities.set_slow(loaded->config.log_slow);
}

}  // namespace

int run_serve(LoadedConfig loaded, const ReadConfig& read_config,
              const TakeFirstAdmin& take_first_admin, const SettingsChange* restored) {
  const ServiceManager manager = ServiceManager::take_from_environment();
  ServeConfig& config = loaded.config;
  set_up_logging(config.log_level, config.log_format);
  for (const std::string& warning : loaded.warnings) spdlog::warn("{}", warning);
  block_awaited_signals();
  // Databases and logs hold everything, and the hashes of passwords.
  umask(0077);
  fit_to_file_limit(config);
  result_memory().set_limit(config.cluster.limits.result_memory_bytes);
  process_contention.enable();
  const SpareMemory spare_memory;
  DatabaseActivities activities(config.log_slow);
  for (NodeConfig& node : config.cluster.nodes) {
    node.activity = activities.of(kMainDatabase);
    node.activity_of = [&activities](DatabaseId id) { return activities.of(id); };
  }
  std::optional<TraceExporter> traces;
  if (!config.trace.to.empty()) {
    const NodeId& node = config.cluster.member.id;
    traces.emplace(config.trace, node.empty()
                                     ? config.http.address + ":" + std::to_string(config.http.port)
                                     : node);
  }
  Result<AccessOptions> access = access_options(config);
  if (!access) return report(access.error());
  const RootAccess root_access(*access);
  LiveSettings request_settings(live_settings(config));
  AppliedSettings applied(
      [&](const ServeConfig& now) { request_settings.replace(live_settings(now)); });
  if (auto usable = applied.begin_with(config); !usable) return report(usable.error());
  access->jwt = [&applied] { return applied.jwt(); };
  LoadedConfig own = loaded;
  applied.connect(config);
  if (auto usable = check_webhook_authorities(config.history.webhook_authorities); !usable)
    return report(usable.error());
  AdminTokenHolders token_holders(!access->is_open_to_all && !access->admin_token.empty());
  access->peer_has_admin_token = [&token_holders] { return token_holders.includes_peer(); };
  const Result<std::unique_ptr<NodeCredentials>> credentials = NodeCredentials::open(config);
  if (!credentials) return report(credentials.error());
  if (auto upgraded =
          door::upgrade_files(config.cluster, (*credentials)->gate(), is_ending_signal_pending);
      !upgraded) {
    if (upgraded.error().code != ErrorCode::shutting_down) return report(upgraded.error());
    spdlog::info("{}", upgraded.error().message);
    return EXIT_SUCCESS;
  }
  const AuditLog audit(config.audit_log);
  PeerNotes notes;
  const bool checks_bootstrap = BootstrapCheck::applies_to(config);
  Result<std::unique_ptr<RunningCluster>> cluster =
      open_cluster(loaded, {.token_holders = token_holders,
                            .audit = audit,
                            .notes = notes,
                            .gate = (*credentials)->gate()});
  if (!cluster && cluster.error().code == ErrorCode::shutting_down) {
    spdlog::info("{}", cluster.error().message);
    return EXIT_SUCCESS;
  }
  if (!cluster) return report(cluster.error());
  RestoreUpload::remove_leftovers(UploadPlace::of(config.cluster));
  HttpMetrics metrics;
  access->databases = (*cluster)->databases();
  Authenticator authenticator((*cluster)->cluster(), audit, std::move(*access));
  if (find_shared_engine(config.cluster.engine) && authenticator.needs_first_user()) {
    return report({.code = ErrorCode::malformed_request,
                   .message = "Other machines can reach --listen, and there are no users for this "
                              "engine: give --admin-token-file, or --insecure."});
  }
  UserQuota quota;
  auto settings = std::make_unique<SettingsService>(std::move(own), **cluster, applied, notes);
  const ApiLimits limits = api_limits(config);
  ServerProcess process{.cluster = (*cluster)->cluster(),
                        .authenticator = authenticator,
                        .uploads = UploadPlace::of((*cluster)->config())};
  const auto history = HistoryServices::start(**cluster, limits, process);
  ServedDatabases databases(**cluster, limits, process, activities,
                            [&history](ServedDatabase& served) {
                              if (history) history->equip(served);
                            });
  ClusterServices services{.running = **cluster,
                           .process = process,
                           .limits = limits,
                           .settings = *settings,
                           .metrics = metrics,
                           .databases = databases,
                           .main = *databases.main(),
                           .authority = (*credentials)->authority(),
                           .node_gate = (*credentials)->gate()};
  services.certificates = {config.http.tls.certificate, config.cluster.member.certificate};
  services.certificates.erase("");
  DiffWorkers diffs(process.uploads,
                    [&services] { return services.settings.applied().backup_options(); });
  process.diffs = &diffs;
  const Api api(services, request_settings, quota, config.trace.sampling);
  Result<std::unique_ptr<HttpServer>> server = HttpServer::start(config.http, api);
  if (!server) return report(server.error());

  root_access.publish(config);
  announce(**cluster, **server);
  std::jthread first_admin;
  if (take_first_admin || authenticator.needs_first_user()) {
    first_admin =
        std::jthread([&process, &config, &take_first_admin, restored](const std::stop_token& stop) {
          create_first_admin(process.cluster, stop,
                             take_first_admin ? take_first_admin
                                              : TakeFirstAdmin(std::bind_front(
                                                    announce_admin, std::cref(config.cluster))),
                             restored);
        });
  }
  std::jthread roster = keep_backup_roster(**cluster, !config.backup.to.empty());
  HealthNotifier notifier(manager, services.judged());
  EventWatch events(services);
  BootstrapCheck bootstrap;
  if (checks_bootstrap) bootstrap.start(process.cluster, *settings);
  ModeCheck mode;
  if (loaded.given.contains("mode") && (*cluster)->databases() != nullptr &&
      !config.cluster.nodes.front().witness)
    mode.start(process.cluster, config.cluster.mode);
  wait_for_ending_signal([&] {
    manager.report_reloading();
    reload(read_config, settings->own_settings(), *settings, activities);
    manager.report_reloaded();
  });
  first_admin = {};
  roster = {};
  Result<void> accepted = bootstrap.finish();
  if (Result<void> same = mode.finish(); accepted) accepted = same;
  // A process with all nodes has nobody to leave its clients to.
  const bool delays =
      !config.cluster.member.id.empty() || loaded.given.contains("shutdown-delay-ms");
  const auto delay = delays ? config.http.timeouts.shutdown_delay : std::chrono::milliseconds(0);
  const ShutdownWatchdog deadline(delay + 2 * config.http.timeouts.shutdown + 2 * kLastAnswers);
  notifier.stop();
  events.stop();
  shut_down(services, history.get(), **server, delay, config.http.timeouts.shutdown);
  diffs.stop();
  // Requests used it until now, and it uses the cluster.
  settings.reset();
  // Ended before the server and `history`, because late responses still need their io_contexts.
  for (BaseSlot& slot : process.bases) slot.worker = {};
  cluster->reset();
  spdlog::info("stopped");
  return accepted ? EXIT_SUCCESS : report(accepted.error());
}

}  // namespace quorate
