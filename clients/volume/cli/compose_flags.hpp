// The options of `quorate run` that require --compose.
#pragma once

#include <CLI/CLI.hpp>

#include "clients/volume/compose/compose_options.hpp"

namespace quorate::volume {

// `options` outlives the command.
void add_compose_flags(CLI::App& command, CLI::Option& compose, ComposeOptions& options);

}  // namespace quorate::volume
