// What a new owner does to Docker before any project starts.
//
// Threads: one at a time. Calls block.
#pragma once

#include "clients/volume/compose/project_context.hpp"

namespace quorate::volume {

// Reads the record, removes what a former ownership has left, and creates the volumes and networks
// that projects share. It sets `older_volumes`. Errors: corrupt, for the record; those of Docker.
Result<void> take_over_docker(ProjectContext& context);

}  // namespace quorate::volume
