#include <exception>
#include <iostream>
#include <string_view>

#include "base/process/escaped_output.hpp"
#include "base/process/logging.hpp"
#include "clients/child/command_keeper.hpp"
#include "clients/volume/compose/container_fence.hpp"
#include "clients/volume/kernel/file_helper.hpp"
#include "engines/registry.hpp"
#include "server/cli/cli.hpp"

int main(int argc, char** argv) {
  try {
    quorate::escape_standard_streams();
    if (argc > 2 && std::string_view(argv[1]) == quorate::child::kKeeperArgument)
      return quorate::child::run_keeper({argv + 2, argv + argc});
    if (argc == 3 && std::string_view(argv[1]) == quorate::volume::kFileHelperArgument)
      return quorate::volume::run_file_helper(argv[2]);
    if (argc == 2 && std::string_view(argv[1]) == quorate::volume::kFenceArgument)
      return quorate::volume::run_container_fence();
    quorate::escape_default_log();
    quorate::prepare_engines();
    return quorate::run_command_line(argc, argv);
  } catch (const std::exception& exception) {
    std::cerr << "quorate: " << exception.what() << std::endl;
    return 1;
  }
}
