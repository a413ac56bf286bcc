// Opens a database that replicates itself, in the mode that the settings give or imply.
#pragma once

#include <functional>
#include <memory>

#include "config/loader.hpp"
#include "engines/registry.hpp"
#include "server/cluster/running_cluster.hpp"

namespace quorate {

// Without --mode, a database with several servers gets quorum, because a failover would otherwise
// lose acknowledged writes. Blocks. Errors: those of SharedCluster::open().
Result<std::unique_ptr<RunningCluster>> open_shared_database(const LoadedConfig& loaded,
                                                             const SharedEngine& engine,
                                                             std::function<bool()> must_stop);

}  // namespace quorate
