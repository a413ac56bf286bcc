// The command line.
#pragma once

namespace quorate {

inline constexpr int kConfigurationMistake = 2;

// Runs the subcommand named by the arguments. Returns the process's exit code: 0 for success, 2 for
// a configuration error, 1 for any other failure. Every failure is reported as a sentence on
// standard error.
int run_command_line(int argc, char** argv);

}  // namespace quorate
