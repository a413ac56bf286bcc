#include "clients/volume/cli/run_flags.hpp"

#include "clients/cpp/database_choice.hpp"
#include "clients/cpp/duration_option.hpp"
#include "clients/volume/cli/compose_flags.hpp"
#include "clients/volume/cli/supervision_options.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate {
namespace {

void add_sync_options(CLI::App& command, RunFlags& flags) {
  command
      .add_option(
          "--sync", flags.sync,
          "What waits for the cluster. commit: SQLite's commits, fsync, closing a written file, "
          "and changes of names. fsync: only SQLite's commits and fsync. response: only the "
          "responses that pass through --port, or without that, the packets of --compose.")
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
                    "Run the Docker Compose projects in DIR and below it, in place of a command. "
                    "Their named volumes are replicated too. Requires root.")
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

std::map<std::string, volume::SyncMode> sync_modes() {
  using enum volume::SyncMode;
  return {{"commit", commit}, {"fsync", fsync}, {"response", response}};
}

void add_run_flags(CLI::App& command, RunFlags& flags) {
  command.add_option("name", flags.host.name, "The volume. It is created if needed.")
      ->type_name("NAME")
      ->required()
      ->check(database_name_problem);
  command
      .add_option("directory", flags.directory,
                  "An empty directory. It is created if needed. With --service, omit it and the "
                  "options to use those that the cluster has stored.")
      ->type_name("DIR");
  CLI::Option* const program =
      command
          .add_option("command", flags.host.command,
                      "After --: a program to run while this host owns the volume. If it ends by "
                      "itself, quorate exits with its code, unless it is to restart it.")
          ->type_name("COMMAND");
  command.add_flag("--import", flags.host.imports,
                   "Copy the files of DIR into a new volume, verify them, and set the originals "
                   "aside. If DIR is empty, wait until the volume exists.");
  add_compose_options(command, *program, flags);
  command.add_flag("--service", flags.is_service,
                   "Run this host as a systemd service, now and at every boot, with --restart and "
                   "a token for this volume alone. The cluster stores the options for other hosts. "
                   "Requires root and the Debian package.");
  volume::add_supervision_options(command, *program, flags.host.supervision);
  add_sync_options(command, flags);
  add_address_options(command, flags.host);
  command
      .add_option("--lease-ms", flags.lease_ms,
                  "A standby takes over after this much silence. An owner that cannot reach the "
                  "leader freezes its command a little earlier.")
      ->type_name("MS")
      ->transform(duration_in(DurationUnit::milliseconds))
      ->default_str(std::to_string(flags.lease_ms))
      ->check(CLI::Range(fuse::kShortestLeaseMs, kLongestLeaseMs));
  command
      .add_option(
          "--cache", flags.cache,
          "Where to keep this host's copy of the volume. By default, below ~/.cache/quorate.")
      ->type_name("DIR");
}

}  // namespace quorate
