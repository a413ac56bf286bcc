// The checks of an import that compare a project with what a host would make of it.
//
// Threads: any. Calls block, and change nothing. Errors: precondition_failed, which names the cause
// and the cure; those of Docker.
#pragma once

#include "clients/volume/compose/compose_options.hpp"
#include "clients/volume/compose/containers.hpp"
#include "clients/volume/compose/project_directory.hpp"
#include "clients/volume/copy/outside_links.hpp"

namespace quorate::volume {

// Checks that a host would create the same containers, and that these keep all their data in the
// volume. `directory` has the environment of a service. The definition's volumes include those of
// the other projects.
Result<void> check_import_of(const ProjectDirectory& directory, const ProjectDefinition& project,
                             const std::vector<Container>& containers,
                             const ComposeOptions& options);

// Adds the links that only make sense inside a container, such as all in the directories of named
// `volumes`, and those to accepted paths.
Result<LinkRules> link_rules_of_project(const ProjectDirectory& directory, const HostOptions& host,
                                        const ComposeOptions& options,
                                        std::vector<std::filesystem::path> volumes);

}  // namespace quorate::volume
