// `quorate run --service`
#pragma once

#include "clients/cpp/api_client.hpp"
#include "clients/volume/compose/compose_options.hpp"

namespace quorate::volume {

// Does all checks and the import here, where the user sees their errors, and then starts the unit.
// A second call gives the unit other options. `arguments` are those options, without the cache.
// `compose` is null without --compose.
Result<void> install_host_service(ApiClient& server, HostOptions options,
                                  const std::vector<std::string>& arguments,
                                  const ComposeOptions* compose);

}  // namespace quorate::volume
