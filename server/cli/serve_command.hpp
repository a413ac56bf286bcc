// `quorate serve`: opens the cluster, serves HTTP until SIGTERM or SIGINT, and shuts down cleanly.
// On SIGHUP, it reads its configuration again.
#pragma once

#include <functional>

#include "config/loader.hpp"
#include "core/cluster/cluster_settings.hpp"

namespace quorate {

// Reads the configuration again, from the same places.
using ReadConfig = std::function<std::expected<LoadedConfig, ConfigErrors>()>;

// Gets the token of a new cluster's first admin, on another thread, while the server runs.
using TakeFirstAdmin = std::function<void(const std::string& token)>;

// Blocks until the process is told to stop. Must be called from the main thread before any other
// thread is started, because it blocks the signals for all threads. Returns the exit code: 0 for
// success, 2 if the configuration does not match the databases, 1 for any other failure to start.
// Failures are reported as one sentence on standard error. For `restored`, see
// create_first_admin().
int run_serve(LoadedConfig loaded, const ReadConfig& read_config,
              const TakeFirstAdmin& take_first_admin = {},
              const SettingsChange* restored = nullptr);

}  // namespace quorate
