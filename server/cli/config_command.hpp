// `quorate config check`: shows what the settings amount to, and finds mistakes without starting.
#pragma once

#include <iosfwd>

#include "config/loader.hpp"

namespace quorate {

// Prints the settings that were given, in the form of a configuration file, or what is wrong with
// them, and what is wrong with the files that they name. Returns the exit code: 0, or 2 if the
// server would not start.
int check_config(const ConfigSources& sources, std::ostream& out, std::ostream& errors);

}  // namespace quorate
