// The checks of an import that compare a stopped project with what a host would make of it.
//
// Threads: any. Calls block, and change nothing. Errors: precondition_failed, which names the cause
// and the cure; those of Docker.
#pragma once

#include "clients/volume/compose/compose_options.hpp"
#include "clients/volume/compose/containers.hpp"
#include "clients/volume/compose/project_directory.hpp"
#include "clients/volume/copy/outside_links.hpp"

namespace quorate::volume {

// As load_definition(). If that fails, the error also says how the containers were created.
Result<ProjectDefinition> load_for_import(const ProjectDirectory& directory);

// Fails if a container has the WAL or the journal of a database that it binds as a single file.
// Call it before any check whose cure replaces a container.
Result<void> check_no_commits_are_left(const ProjectDirectory& directory,
                                       const ProjectDefinition& project,
                                       const std::vector<Container>& containers,
                                       const ComposeOptions& options);

// Checks that a host would create the same containers, and that these keep all their data in the
// volume. `directory` has the environment of a service.
Result<void> check_project_survives(const ProjectDirectory& directory,
                                    const ProjectDefinition& project,
                                    const std::vector<Container>& containers,
                                    const ComposeOptions& options);

// Adds the links that only make sense inside a container, and those to accepted paths.
Result<LinkRules> link_rules_of_project(const ProjectDirectory& directory, const HostOptions& host,
                                        const ComposeOptions& options);

}  // namespace quorate::volume
