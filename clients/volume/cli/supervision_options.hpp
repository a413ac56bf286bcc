// The options of `quorate run` that say how its command is restarted and stopped.
#pragma once

#include <CLI/CLI.hpp>

#include "clients/volume/host/host_options.hpp"

namespace quorate::volume {

// Each requires the option `program`. The supervision outlives the command.
void add_supervision_options(CLI::App& command, CLI::Option& program,
                             child::Supervision& supervision);

}  // namespace quorate::volume
