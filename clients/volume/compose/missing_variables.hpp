// Finds the variables that the user's shell had when it created a container, and that a host lacks.
// It asks Compose where each variable of the service ends up, and reads the value off the
// container.
//
// Threads: any. Calls block.
#pragma once

#include "clients/volume/compose/container_settings.hpp"

namespace quorate::volume {

struct MissingVariable {
  std::string name;
  std::string value;
  // Where the container has it.
  SettingName setting;
};

// Leaves out the differences that no single variable explains.
std::vector<MissingVariable> find_missing_variables(
    const ProjectDirectory& directory, const std::string& service,
    const std::vector<SettingDifference>& differences, const JsonTree& image);

}  // namespace quorate::volume
