#include "clients/volume/cli/run_command.hpp"

#include <spdlog/spdlog.h>

#include <CLI/CLI.hpp>

#include <memory>
#include <utility>

#include "base/process/logging.hpp"
#include "clients/cpp/database_choice.hpp"
#include "clients/cpp/duration_option.hpp"
#include "clients/volume/cli/compose_flags.hpp"
#include "clients/volume/cli/container_command.hpp"
#include "clients/volume/cli/supervision_options.hpp"
#include "clients/volume/cli/unfenced_command.hpp"
#include "clients/volume/compose/compose_workload.hpp"
#include "clients/volume/compose/project_import.hpp"
#include "clients/volume/copy/originals.hpp"
#include "clients/volume/host/command_workload.hpp"
#include "clients/volume/host/host_process.hpp"
#include "clients/volume/host/host_restart.hpp"
#include "clients/volume/service/host_service.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate {
namespace {

struct RunFlags : ServerFlags {
  volume::HostOptions host;
  std::string directory;
  std::string cache;
  std::string sync = "commit";
  std::vector<std::string> ports;
  std::uint32_t lease_ms = fuse::kDefaultLease.count();
  bool is_service = false;
  bool is_compose = false;
  volume::ComposeOptions compose;
};

void warn_of_trust_in_loopback(const volume::RelayOptions& relay) {
  if (relay.has_proxy_protocol) return;
  for (const volume::RelayedPort& port : relay.ports) {
    if (port.host.starts_with("127.") || port.host == "::1") continue;
    spdlog::warn(
        "Every client of port {} reaches the application from loopback. Make sure that it "
        "asks those for a login: PostgreSQL and Redis may not.",
        port.public_port);
  }
}

// Returns the options that the service's own `quorate run` gets.
std::vector<std::string> arguments_of_service(const RunFlags& flags) {
  const volume::HostOptions& host = flags.host;
  const child::Supervision& supervision = host.supervision;
  std::vector<std::string> words;
  const auto add = [&words](bool is_given, std::string word) {
    if (is_given) words.push_back(std::move(word));
  };
  add(host.imports, "--import");
  add(flags.is_compose, "--compose");
  add(flags.compose.discards_anonymous_volumes, "--discard-anonymous-volumes");
  for (const std::string& each : flags.compose.accepted_outside)
    words.push_back("--accept-outside=" + each);
  add(flags.is_compose || !host.command.empty(), "--restart");
  add(!supervision.health_url.empty(), "--health=" + supervision.health_url);
  add(supervision.stop_signal != SIGTERM,
      "--stop-signal=" + std::to_string(supervision.stop_signal));
  if (supervision.stop_timeout)
    words.push_back("--stop-timeout=" + std::to_string(supervision.stop_timeout->count()) + "ms");
  add(host.sync != volume::SyncMode::commit, "--sync=" + flags.sync);
  for (const std::string& port : flags.ports) words.push_back("--port=" + port);
  add(host.relay.has_proxy_protocol, "--proxy-protocol");
  for (const std::string& pattern : host.local_patterns) words.push_back("--local=" + pattern);
  if (host.floating_address) words.push_back("--floating-ip=" + host.floating_address->text());
  add(!host.takeover_program.empty(), "--on-takeover=" + host.takeover_program);
  add(host.lease != fuse::kDefaultLease, "--lease-ms=" + std::to_string(flags.lease_ms));
  return words;
}

// Returns an empty text unless the command starts containers.
std::string fault_of_command(const std::vector<std::string>& command) {
  const std::string program = volume::container_program_in(command);
  if (program.empty()) return {};
  return "The containers that " + program +
         " starts would outlive the lease, and can start again without the volume. That loses "
         "data. Define them in a compose.yaml in the directory, and use --compose instead of a "
         "command.";
}

std::unique_ptr<volume::Workload> create_workload(const RunFlags& flags,
                                                  const volume::HostOptions& host,
                                                  volume::HostState& state) {
  if (flags.is_compose) return volume::create_compose_workload(host, state, flags.compose);
  if (host.command.empty()) return nullptr;
  if (std::string fault = fault_of_command(host.command); !fault.empty())
    return std::make_unique<volume::UnfencedCommand>(host, state, std::move(fault));
  return std::make_unique<volume::CommandWorkload>(host, state);
}

Result<void> prepare_workload(RunFlags& flags) {
  volume::HostOptions& host = flags.host;
  const bool is_under_systemd = std::getenv("NOTIFY_SOCKET") != nullptr;
  if (!flags.is_compose) {
    if (host.command.empty() && (host.supervision.restarts || host.supervision.stop_timeout)) {
      return fail(ErrorCode::malformed_request,
                  "--restart, --health and --stop-timeout require a command, or --compose.");
    }
    const std::string fault = fault_of_command(host.command);
    if (fault.empty()) return {};
    // An upgrade must not stop a service that runs already. Its cache shows that it does.
    if (!volume::is_restarted_host() &&
        (!is_under_systemd || flags.is_service || !volume::has_files(host.cache).value_or(false)))
      return fail(ErrorCode::precondition_failed, fault);
    spdlog::warn("{}", fault);
    return {};
  }
  host.gather = [&flags](const volume::HostOptions& prepared, const volume::ClaimImport& claim) {
    return volume::gather_projects(prepared, flags.compose, claim);
  };
  flags.compose.is_for_service = flags.is_service;
  return volume::check_compose_host(host, !is_under_systemd && !volume::is_restarted_host());
}

std::map<std::string, volume::SyncMode> sync_modes() {
  using enum volume::SyncMode;
  return {{"commit", commit}, {"fsync", fsync}, {"response", response}};
}

int run_as_host(RunFlags& flags) {
  volume::HostOptions& options = flags.host;
  options.directory = flags.directory;
  options.cache = flags.cache;
  options.lease = fuse::Millis(flags.lease_ms);
  options.sync = sync_modes().at(flags.sync);
  if (!check_name_is_mountable(options.name))
    return report_failure("The database main cannot be a volume. Choose another name.");
  if (!paths_in_urls(flags.server.options.url).empty())
    return report_failure("A volume needs URLs without /db/.");
  if (options.sync == volume::SyncMode::response && flags.ports.empty()) {
    return report_failure(
        "--sync response requires --port HOST:PUBLIC:PRIVATE. Otherwise, nothing would wait for a "
        "commit.");
  }
  Result<std::vector<volume::RelayedPort>> ports = volume::parse_relayed_ports(flags.ports);
  if (!ports) return report_failure(ports.error().message);
  options.relay.ports = std::move(*ports);
  set_up_logging("info", "text");
  if (!volume::is_restarted_host()) warn_of_trust_in_loopback(options.relay);
  if (auto prepared = prepare_workload(flags); !prepared)
    return report_failure(prepared.error().message);
  if (!flags.is_service)
    volume::run_host(flags.server, options, std::bind_front(create_workload, std::cref(flags)));
  const Result<void> installed =
      volume::install_host_service(flags.server, options, arguments_of_service(flags),
                                   flags.is_compose ? &flags.compose : nullptr);
  return installed ? EXIT_SUCCESS : report_failure(installed.error().message);
}

void add_sync_options(CLI::App& command, RunFlags& flags) {
  command
      .add_option(
          "--sync", flags.sync,
          "What waits for the cluster. commit: SQLite's commits, fsync, closing a written file, "
          "and changes of names. fsync: only SQLite's commits and fsync. response: only the "
          "responses that pass through --port.")
      ->type_name("commit|fsync|response")
      ->default_str(flags.sync)
      ->check(CLI::IsMember(sync_modes()).description(""));
  CLI::Option* const port =
      command
          .add_option(
              "--port", flags.ports,
              "While this host is the owner, relay the port PUBLIC to the application's port "
              "PRIVATE on loopback, and hold each response until all earlier changes are "
              "committed. HOST is the IP address to listen on, or [::] for all. May be repeated.")
          ->type_name("HOST:PUBLIC:PRIVATE")
          ->allow_extra_args(false);
  command
      .add_flag("--proxy-protocol", flags.host.relay.has_proxy_protocol,
                "With --port: tell the application each client's address, by version 1 of the "
                "PROXY protocol.")
      ->needs(port);
  command
      .add_option("--local", flags.host.local_patterns,
                  "Do not replicate the files at or below a matching path, such as logs. They last "
                  "while this host is the owner. May be repeated.")
      ->type_name("PATTERN")
      ->allow_extra_args(false);
}

void add_compose_options(CLI::App& command, CLI::Option& program, RunFlags& flags) {
  CLI::Option* const compose =
      command
          .add_flag("--compose", flags.is_compose,
                    "Run the Docker Compose project in DIR, in place of a command. Its named "
                    "volumes are replicated too. Requires root.")
          ->excludes(&program);
  volume::add_compose_flags(command, *compose, flags.compose);
}

void add_address_options(CLI::App& command, volume::HostOptions& host) {
  const auto address_problem = [](const std::string& text) {
    return volume::IpAddress::parse(text) ? "" : "must be an IP address without a prefix length";
  };
  command
      .add_option_function<std::string>(
          "--floating-ip",
          [&host](const std::string& text) {
            host.floating_address = volume::IpAddress::parse(text);
          },
          "While this host is the owner, it has this further address. It must be a free one in "
          "the local network of all hosts. Requires root.")
      ->type_name("ADDRESS")
      ->check(address_problem);
  command
      .add_option("--on-takeover", host.takeover_program,
                  "Whenever this host becomes the owner, run this program until it succeeds, as "
                  "for moving a cloud's address. Its argument is the volume's name.")
      ->type_name("PROGRAM");
}

}  // namespace

void add_run_command(CLI::App& app, std::function<int()>& chosen) {
  const auto flags = std::make_shared<RunFlags>();
  CLI::App& command = add_client_command(
      app, "run", "Run an application on a replicated directory, or stand by to take it over",
      chosen, [flags] { return run_as_host(*flags); }, flags);
  // It has the password already.
  if (volume::is_restarted_host())
    command.get_option("--login")->transform([](const std::string&) { return std::string(); });
  command.add_option("name", flags->host.name, "The volume. It is created if needed.")
      ->type_name("NAME")
      ->required()
      ->check(database_name_problem);
  command.add_option("directory", flags->directory, "An empty directory. It is created if needed.")
      ->type_name("DIR")
      ->required();
  CLI::Option* const program =
      command
          .add_option("command", flags->host.command,
                      "After --: a program to run while this host owns the volume. If it ends by "
                      "itself, quorate exits with its code, unless it is to restart it.")
          ->type_name("COMMAND");
  command.add_flag("--import", flags->host.imports,
                   "Copy the files of DIR into a new volume, verify them, and set the originals "
                   "aside. If DIR is empty, wait until the volume exists.");
  add_compose_options(command, *program, *flags);
  command.add_flag("--service", flags->is_service,
                   "Run this host as a systemd service, now and at every boot, with --restart and "
                   "a token for this volume alone. Requires root and the Debian package.");
  volume::add_supervision_options(command, *program, flags->host.supervision);
  add_sync_options(command, *flags);
  add_address_options(command, flags->host);
  command
      .add_option("--lease-ms", flags->lease_ms,
                  "A standby takes over after this much silence. An owner that cannot reach the "
                  "leader freezes its command a little earlier.")
      ->type_name("MS")
      ->transform(duration_in(DurationUnit::milliseconds))
      ->default_str(std::to_string(flags->lease_ms))
      ->check(CLI::Range(fuse::kShortestLeaseMs, kLongestLeaseMs));
  command
      .add_option(
          "--cache", flags->cache,
          "Where to keep this host's copy of the volume. By default, below ~/.cache/quorate.")
      ->type_name("DIR");
}

}  // namespace quorate
