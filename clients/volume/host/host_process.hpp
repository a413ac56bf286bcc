// Puts the parts of `quorate run` together.
#pragma once

#include <functional>
#include <memory>

#include "clients/cpp/api_client.hpp"
#include "clients/volume/host/host_options.hpp"
#include "clients/volume/host/host_state.hpp"
#include "clients/volume/host/workload.hpp"

namespace quorate::volume {

// Returns null to mount only. The options have their final paths, and both outlive the workload.
using CreateWorkload = std::function<std::unique_ptr<Workload>(const HostOptions&, HostState&)>;

// Ends the process with the command's exit code, or with 1 after a final error.
[[noreturn]] void run_host(ApiClient& server, HostOptions options,
                           const CreateWorkload& create_workload);

}  // namespace quorate::volume
