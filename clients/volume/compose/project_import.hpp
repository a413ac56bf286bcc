// Takes the projects of a directory from plain Compose into a volume. After each step, they still
// run under plain Compose, and an interrupted call can be repeated.
//
// Threads: any. Calls block. The directory is canonical, and no volume is mounted on it.
#pragma once

#include <functional>

#include "clients/volume/compose/compose_options.hpp"

namespace quorate::volume {

// Before the directory is imported: records the projects, stops them, moves the files of the named
// volumes into it, and removes the containers. It changes nothing until all checks have passed,
// and `claim` has succeeded. If a copy fails, it starts the containers again.
Result<void> gather_projects(const HostOptions& host, const ComposeOptions& options,
                             const std::function<Result<void>()>& claim);

}  // namespace quorate::volume
