// Gives a host's projects back to plain Compose. An interrupted call can be repeated.
//
// Threads: any. Calls block. The directory is canonical, and no volume is mounted on it.
#pragma once

#include <filesystem>

#include "base/util/error.hpp"

namespace quorate::volume {

// Removes the containers and the Docker volumes that a host has left. If the directory has the
// projects' files, it makes the volumes, the networks and the images ready for `docker compose up`
// instead. Does nothing on a machine without Docker.
Result<void> release_projects(const std::filesystem::path& directory);

}  // namespace quorate::volume
