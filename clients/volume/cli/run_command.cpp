#include "clients/volume/cli/run_command.hpp"

#include <spdlog/spdlog.h>

#include <CLI/CLI.hpp>

#include <memory>
#include <utility>

#include "base/files/file.hpp"
#include "base/process/logging.hpp"
#include "clients/cpp/database_choice.hpp"
#include "clients/volume/cli/container_command.hpp"
#include "clients/volume/cli/run_flags.hpp"
#include "clients/volume/cli/unfenced_command.hpp"
#include "clients/volume/compose/compose_workload.hpp"
#include "clients/volume/compose/project_import.hpp"
#include "clients/volume/copy/originals.hpp"
#include "clients/volume/host/command_workload.hpp"
#include "clients/volume/host/host_process.hpp"
#include "clients/volume/host/host_restart.hpp"
#include "clients/volume/service/host_service.hpp"
#include "clients/volume/service/shared_options.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate {
namespace {

constexpr std::array kOptionsOfMachine{"name", "--service", "--cache", "--url", "--ca", "--login"};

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
  add(flags.sync != "commit", "--sync=" + flags.sync);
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
  host.workload_essentials = {"--compose"};
  if (flags.compose.discards_anonymous_volumes)
    host.workload_essentials.emplace_back("--discard-anonymous-volumes");
  return volume::check_compose_host(host, !is_under_systemd && !volume::is_restarted_host());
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
    if (!flags.is_compose)
      return report_failure(
          "--sync response requires --port HOST:PUBLIC:PRIVATE, or --compose. Otherwise, nothing "
          "would wait for a commit.");
    options.sync = volume::SyncMode::commit;
    options.holds_packets = true;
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

// Gives the flags what `--service` has stored on another machine.
Result<void> take_stored_options(const CLI::App& given, RunFlags& flags) {
  for (const CLI::Option* const option : given.get_options()) {
    const std::string name = option->get_name();
    if (option->count() != 0 && std::ranges::count(kOptionsOfMachine, name) == 0)
      return fail(
          ErrorCode::malformed_request,
          name +
              " requires DIR. Without DIR, a host gets the options that the cluster has stored.");
  }
  if (!flags.is_service)
    return fail(ErrorCode::malformed_request, "DIR is required, except with --service.");
  const std::string name = flags.host.name;
  const Result<volume::StoredOptions> stored = volume::fetch_stored_options(flags.server, name);
  if (!stored) return fail(stored);
  const std::string directory = stored->working_directory.empty() ? "/" : stored->working_directory;
  if (::chdir(directory.c_str()) != 0)
    return file_error("enter the command's working directory", directory);
  CLI::App parser;
  add_run_flags(parser, flags);
  try {
    parser.parse(std::vector(stored->arguments.rbegin(), stored->arguments.rend()));
  } catch (const CLI::ParseError& error) {
    return fail(ErrorCode::malformed_request,
                "This release cannot use the stored options. " + std::string(error.what()));
  }
  if (flags.host.name == name && !flags.directory.empty()) return {};
  return fail(ErrorCode::malformed_request,
              "The stored options do not name this volume and a directory.");
}

int run_with_flags(const CLI::App& given, RunFlags& flags) {
  if (given.count("directory") == 0) {
    if (auto taken = take_stored_options(given, flags); !taken)
      return report_failure(taken.error().message);
  }
  return run_as_host(flags);
}

}  // namespace

void add_run_command(CLI::App& app, std::function<int()>& chosen) {
  const auto flags = std::make_shared<RunFlags>();
  CLI::App& command = add_client_command(
      app, "run", "Run an application on a replicated directory, or stand by to take it over",
      chosen, [flags, &app] { return run_with_flags(*app.get_subcommand("run"), *flags); }, flags);
  // It has the password already.
  if (volume::is_restarted_host())
    command.get_option("--login")->transform([](const std::string&) { return std::string(); });
  add_run_flags(command, *flags);
}

}  // namespace quorate
