// The workload of `quorate run --compose`: the projects in the volume's directory.
#pragma once

#include <memory>

#include "clients/volume/compose/compose_options.hpp"
#include "clients/volume/host/host_state.hpp"
#include "clients/volume/host/workload.hpp"

namespace quorate::volume {

// Finds what keeps this machine from running any project, and changes nothing. A host that starts
// before Docker must not wait for it, and reports the faults of Docker as its problem instead.
Result<void> check_compose_host(const HostOptions& host, bool may_ask_docker);

// All outlive it, and the state gets the project's failures. It lives as long as the process.
std::unique_ptr<Workload> create_compose_workload(const HostOptions& host, HostState& state,
                                                  const ComposeOptions& options);

}  // namespace quorate::volume
