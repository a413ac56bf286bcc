// Finds the mistakes in a host's options that need no cluster.
//
// Threads: the main thread.
#pragma once

#include "clients/cpp/api_client.hpp"
#include "clients/volume/host/host_options.hpp"

namespace quorate::volume {

// Creates the directory and the cache, and makes their paths absolute.
Result<void> prepare_host(ApiClient& server, HostOptions& options);
// The part of it that needs neither. The directory's path must be canonical.
Result<void> check_host_paths(HostOptions& options);

}  // namespace quorate::volume
