// Takes the place of `quorate` in the tests of mounts and volumes. It has the commands `mount`,
// `run` and `volume` with their helper processes, all built with a sanitizer. For any other
// command, it executes the server of the preset `release`, which saves compiling that again.
#include <unistd.h>
#include <CLI/CLI.hpp>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <string_view>

#include "base/process/escaped_output.hpp"
#include "base/process/logging.hpp"
#include "clients/child/command_keeper.hpp"
#include "clients/mount/helper_job.hpp"
#include "clients/mount/mount_command.hpp"
#include "clients/volume/cli/run_command.hpp"
#include "clients/volume/cli/volume_commands.hpp"
#include "clients/volume/kernel/file_helper.hpp"
#include "engines/registry.hpp"
#include "server/cli/cli.hpp"
#include "tests/sanitizers/faults.hpp"

namespace quorate {
namespace {

int run_client_command(int argc, char** argv) {
  CLI::App app("", "quorate");
  std::function<int()> command;
  add_mount_command(app, command);
  add_run_command(app, command);
  add_volume_commands(app, command);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? EXIT_SUCCESS : kConfigurationMistake;
  }
  return command();
}

int execute_release(char** argv) {
  const std::filesystem::path release =
      std::filesystem::read_symlink("/proc/self/exe").parent_path() / "../../release/quorate";
  ::execv(release.c_str(), argv);
  std::perror(release.c_str());
  return EXIT_FAILURE;
}

// It stays until its input ends, so that a control can kill it.
int run_fault(std::string_view name) {
  commit_fault(name);
  std::cout << "survived" << std::endl;
  std::cin.get();
  return EXIT_SUCCESS;
}

}  // namespace
}  // namespace quorate

int main(int argc, char** argv) {
  const std::string_view command = argc > 1 ? argv[1] : "";
  quorate::escape_standard_streams();
  // The check for leaks would start a child, and wait for ever once the holder has killed that.
  if (command == quorate::child::kKeeperArgument)
    std::_Exit(quorate::child::run_keeper({argv + 2, argv + argc}));
  if (command == quorate::volume::kFileHelperArgument && argc == 3)
    std::_Exit(quorate::volume::run_file_helper(argv[2]));
  if (command == "fault" && argc == 3) return quorate::run_fault(argv[2]);
  const bool is_helper = command == quorate::mount::kHelperCommand;
  if (!is_helper && command != "mount" && command != "run" && command != "volume")
    return quorate::execute_release(argv);
  quorate::escape_default_log();
  quorate::prepare_engines();
  return is_helper ? quorate::mount::run_helper() : quorate::run_client_command(argc, argv);
}
