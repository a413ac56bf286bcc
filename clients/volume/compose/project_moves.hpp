// Takes a project from plain Compose into a volume, and back. After each step, it still runs under
// plain Compose, and an interrupted call can be repeated.
//
// Threads: any. Calls block. The directory is canonical, and no volume is mounted on it.
#pragma once

#include <filesystem>
#include <functional>

#include "clients/volume/compose/compose_options.hpp"

namespace quorate::volume {

// Before the directory is imported: moves the files of the named volumes into it, removes the
// stopped containers, and records the images. It changes nothing until all checks have passed,
// and `claim` has succeeded.
Result<void> gather_project(const std::filesystem::path& directory, const HostOptions& host,
                            const ComposeOptions& options,
                            const std::function<Result<void>()>& claim);

// Removes the containers and the Docker volumes that a host has left. If the directory has the
// project's files, it makes the volumes and the images ready for `docker compose up` instead. Does
// nothing on a machine without Docker.
Result<void> release_project(const std::filesystem::path& directory);

}  // namespace quorate::volume
