// Checks that a host would create the containers that a project has. Otherwise, it might start with
// an example key, or on an empty directory.
//
// Threads: any. Calls block, and change nothing.
#pragma once

#include "clients/volume/compose/containers.hpp"
#include "clients/volume/compose/project_directory.hpp"

namespace quorate::volume {

// Errors: precondition_failed, which names a difference and what removes it; those of Docker. Only
// on a terminal does the message have values of a container's environment, which may be secret.
Result<void> check_same_settings(const ProjectDirectory& directory,
                                 const ProjectDefinition& project,
                                 const std::vector<Container>& containers);

}  // namespace quorate::volume
