// Puts the parts of `quorate run` together.
#pragma once

#include "clients/cpp/api_client.hpp"
#include "clients/volume/host/host_options.hpp"
#include "clients/volume/host/workload.hpp"

namespace quorate::volume {

// Ends the process with the command's exit code, or with 1 after a final error.
// The workload is null to mount only.
[[noreturn]] void run_host(ApiClient& server, HostOptions& options, Workload* workload);

}  // namespace quorate::volume
