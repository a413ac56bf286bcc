// Finds the projects of a directory that is to be imported, and checks each.
//
// Threads: any. Calls block, and change nothing.
#pragma once

#include "clients/volume/compose/compose_options.hpp"
#include "clients/volume/compose/named_volumes.hpp"

namespace quorate::volume {

struct ImportedProject {
  ProjectDirectory directory;
  ProjectDefinition definition = {};
  // Empty if it is down.
  std::vector<Container> containers = {};
  // The Docker volumes that move into its directory.
  std::vector<DockerVolume> ordinary = {};
};

// They are those that Compose's labels or the `former` record of an interrupted import name, and
// those that are down. Errors: precondition_failed, with the cause and the cure for each project
// that is refused; those of Docker.
Result<std::vector<ImportedProject>> survey_for_import(const ProjectDirectory& top,
                                                       const VolumeRecord& former,
                                                       const ComposeOptions& options);

// Returns the containers of these projects as they are now. Fails if another one uses their files.
Result<std::vector<Container>> containers_in_import(const std::vector<ImportedProject>& projects,
                                                    const std::filesystem::path& top);

}  // namespace quorate::volume
