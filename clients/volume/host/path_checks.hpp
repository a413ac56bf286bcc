// Finds the mistakes in a host's paths that would otherwise show only after a takeover.
//
// Threads: one, before the mount. The options' directory is canonical.
#pragma once

#include "clients/volume/host/host_options.hpp"

namespace quorate::volume {

// Error: a program cannot be found, and the volume cannot supply it either.
Result<void> check_programs(const HostOptions& options);
// Error: a pattern begins with the directory's own path.
Result<void> check_local_patterns(const HostOptions& options);

}  // namespace quorate::volume
