// Finds the hazards of a project, in its containers and in its definition.
//
// Threads: any. Calls block. Errors: those of Docker, of ProjectDirectory and of examine_paths().
#pragma once

#include "clients/volume/compose/compose_options.hpp"
#include "clients/volume/compose/containers.hpp"
#include "clients/volume/compose/mount_hazards.hpp"
#include "clients/volume/compose/project_directory.hpp"

namespace quorate::volume {

// These two leave out the replicated Docker volumes, the anonymous ones, and those whose driver
// keeps their files elsewhere.
Result<std::vector<WritableMount>> writable_mounts_of(const Container& container,
                                                      const ProjectDefinition& project,
                                                      const std::filesystem::path& directory);
Result<std::vector<WritableMount>> writable_mounts_of(const ProjectDefinition& project,
                                                      const std::filesystem::path& directory);

// If there is one of a database, it comes first.
Result<std::vector<Hazard>> hazards_of_mounts(const std::vector<WritableMount>& mounts,
                                              const ProjectDirectory& directory,
                                              const ComposeOptions& options);

// For --sync response: a network such as macvlan, on which other machines reach the container.
Result<std::optional<Hazard>> hazard_of_networks(const Container& container);

// Fails if the host has --sync response, and a container of its directory has such a network.
Result<void> check_relay_covers_networks(const HostOptions& host);

// Returns the paths of the WALs and journals that a container has outside its
// mounts. It takes as long as the container has files of its own.
Result<std::set<std::string>> side_files_in(const ListedContainer& container);

}  // namespace quorate::volume
