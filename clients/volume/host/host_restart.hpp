// A host stands by again by executing its own command line. That keeps its process id, aborts its
// FUSE connection, and leaves nothing of the former ownership in memory. What the command line
// cannot give twice, such as a typed password, travels in an anonymous file.
//
// Threads: the main thread.
#pragma once

#include "clients/cpp/api_client.hpp"
#include "clients/volume/host/host_options.hpp"
#include "clients/volume/host/host_state.hpp"

namespace quorate::volume {

// Returns only if it fails, or if a stop has been requested.
Result<void> restart_host(const HostOptions& options, const HostState& state,
                          const ClientOptions& client);

bool is_restarted_host();
// Restores what restart_host() has passed on, if this process was restarted. Error: io_error.
Result<void> resume_host(HostOptions& options, HostState& state, ClientOptions& client);

}  // namespace quorate::volume
