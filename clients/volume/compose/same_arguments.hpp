// Checks that the -f, --env-file and profiles with which a project's containers were created make
// no difference, since a host passes none. Compose resolves the definition both ways.
//
// Threads: any. Calls block, and change nothing.
#pragma once

#include "clients/volume/compose/containers.hpp"
#include "clients/volume/compose/project_directory.hpp"

namespace quorate::volume {

// `project` is null if a host cannot load the definition. Error: precondition_failed, which names
// the line for .env.
Result<void> check_same_arguments(const ProjectDirectory& directory,
                                  const ProjectDefinition* project,
                                  const std::vector<Container>& containers);

}  // namespace quorate::volume
