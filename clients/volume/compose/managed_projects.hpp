// Finds a project that a manager has created from a path of its own container, as Portainer does.
// Compose's labels then name no directory of the volume, although the definition is in it.
//
// Threads: any. It blocks while Docker does.
#pragma once

#include <filesystem>
#include <string>

#include "clients/volume/compose/container_cgroups.hpp"

namespace quorate::volume {

// `own` are the volume's containers. Returns a warning, or an empty text.
std::string describe_unreplicated_project(const ContainerIds& own,
                                          const std::filesystem::path& top);

}  // namespace quorate::volume
