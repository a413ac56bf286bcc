#include "clients/volume/cli/volume_commands.hpp"

#include <CLI/CLI.hpp>

#include <cstdlib>
#include <iostream>

#include "base/util/error_reason.hpp"
#include "clients/cli/commands/database_requests.hpp"
#include "clients/cli/status/volume_table.hpp"
#include "clients/cpp/database_choice.hpp"
#include "clients/volume/cli/interruption.hpp"
#include "clients/volume/cli/volume_call.hpp"
#include "clients/volume/cli/volume_fork.hpp"
#include "clients/volume/copy/patient_link.hpp"
#include "clients/volume/copy/volume_export.hpp"

namespace quorate {
namespace volume {
namespace {

using VolumeWork = Result<void> (*)(VolumeCall&);

Result<void> print_volume_list(VolumeCall& call) {
  const Result<JsonTree> volumes = list_volumes(call.server);
  if (!volumes) return fail(volumes);
  std::cout << (volumes->empty() ? "no volumes\n" : volume_table(*volumes));
  return {};
}

// With --at, the volume need not exist any more.
Result<void> export_files(VolumeCall& call) {
  if (auto empty = check_export_directory(call.path); !empty) return empty;
  const Interruption interruption(call.server.is_cancelled);
  VolumeFork past(call.server, call.name);
  const Result<FoundVolume> found =
      call.at.empty() ? find_volume(call.server.cluster(), call.name, end_of_patience())
                      : past.create(call.at);
  if (!found) return fail(found);
  PatientLink link(call.server.cluster(), found->address);
  const Result<VolumeState> state =
      export_volume(link, PathChoice(call.chosen_paths), call.path, call.server.is_cancelled);
  if (!state) return fail(state);
  std::cout << "exported " << call.name << " to " << call.path << "\n";
  return {};
}

template <auto Work>
Result<void> on_found_volume(VolumeCall& call) {
  const auto found = find_volume(call.server.cluster(), call.name, end_of_patience());
  if (!found) return fail(found);
  return Work(call, *found);
}

Result<void> restore_if_found(VolumeCall& call) {
  auto found = find_volume(call.server.cluster(), call.name, end_of_patience());
  if (found) return call.chosen_paths.empty() ? restore_volume(call) : restore_projects(call);
  if (found.error().reason == ErrorReason::unknown_database) {
    found.error().message += " If it was deleted, run `quorate db create " + call.name +
                             " --from " + call.name + " --at " + call.at + "`.";
  }
  return fail(found);
}

int run_volume_work(VolumeCall& call, VolumeWork work) {
  if (!paths_in_urls(call.server.options.url).empty())
    return report_failure("A volume needs URLs without /db/.");
  if (auto known = call.server.nodes(); !known) return report_failure(known.error().message);
  const Result<void> done = work(call);
  return done ? EXIT_SUCCESS : report_failure(in_terms_of_commands(done.error()));
}

CLI::Option* add_point_in_time(CLI::App& command, VolumeCall& call) {
  return command
      .add_option("--at", call.at,
                  "As it was at this index, or at a time such as 2026-05-01T12:30:00Z. Requires "
                  "the server's continuous backup.")
      ->type_name("TIME|INDEX")
      ->check(emptiness_problem);
}

void add_commands_to(CLI::App& group, std::function<int()>& chosen) {
  const auto call = std::make_shared<VolumeCall>();
  const auto add = [&](const char* name, const char* description, VolumeWork work) -> CLI::App& {
    return add_client_command(
        group, name, description, chosen, [call, work] { return run_volume_work(*call, work); },
        call);
  };
  const auto named = [&](CLI::App& command) -> CLI::App& {
    command.add_option("name", call->name, "The volume.")
        ->type_name("NAME")
        ->check(database_name_problem)
        ->required();
    return command;
  };
  add("list", "List the volumes with their sizes, owners and standbys", print_volume_list);
  named(add("ls", "List a volume's files, as the cluster has them", on_found_volume<list_files>))
      .add_option("path", call->path, "A directory or a file in the volume. By default, its top.")
      ->type_name("PATH");
  CLI::App& save = named(add("export", "Save a volume's files, as of one instant", export_files));
  save.add_option("directory", call->path, "An empty or a new directory.")
      ->type_name("DIR")
      ->check(emptiness_problem)
      ->required();
  save.add_option("paths", call->chosen_paths,
                  "Only these files and directories of the volume. A SQLite file brings its WAL or "
                  "journal.")
      ->type_name("PATH")
      ->check(emptiness_problem);
  add_point_in_time(save, *call);
  named(add("move", "Move a volume and its application to a standby", on_found_volume<move_volume>))
      .add_option("--to", call->to,
                  "That standby, as `volume list` names it, or as HOST:DIRECTORY. If it fails "
                  "meanwhile, or without this, any.")
      ->type_name("HOST")
      ->check(emptiness_problem);
  CLI::App& restore =
      named(add("restore", "Put a volume back as it was, and keep a fork of it", restore_if_found));
  restore
      .add_option("paths", call->chosen_paths,
                  "Only the Compose projects in these directories of the volume, with their "
                  "images, while the others run. Requires root, on the owner.")
      ->type_name("PATH")
      ->check(emptiness_problem);
  add_point_in_time(restore, *call)->required();
  restore.add_flag("--yes", call->is_confirmed,
                   "Do not ask for a confirmation. Required without a terminal.");
  CLI::App& leave =
      named(add("leave", "End this machine's part as a host of a volume", leave_volume));
  leave.add_option("directory", call->path, "The host's directory. It becomes an ordinary one.")
      ->type_name("DIR")
      ->check(emptiness_problem)
      ->required();
  leave.add_flag("--keep-files", call->keeps_files,
                 "Fill it with the volume's files, so that the application runs without Quorate. "
                 "All other hosts must have left.");
}

}  // namespace
}  // namespace volume

void add_volume_commands(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& group = *app.add_subcommand("volume", "List, export, move, restore and leave volumes");
  group.require_subcommand(1);
  volume::add_commands_to(group, chosen);
  group.footer("`quorate db delete` deletes a volume, and `quorate db limit` sets its size limit.");
}

}  // namespace quorate
