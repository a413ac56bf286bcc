// Upgrades the files of Quorate 0.1, whose log holds SQL, before the nodes of this process are
// opened. Each node checks its files, agrees with the others on the end of the log, runs the SQL
// that its database lacks, and drops those entries from its log. Cluster id, members, positions,
// mode and keys stay. A process may be killed at any point: its next start continues.
#pragma once

#include <functional>

#include "core/cluster/cluster_config.hpp"
#include "core/util/error.hpp"

namespace quorate::door {

// Does nothing unless a node has such files. Blocks until
// a majority of the voters takes part, for ten minutes at most. Errors: shutting_down
// (`is_stopping` returned true), no_leader, corrupt, identity_mismatch, io_error, disk_full.
Result<void> upgrade_sql_logs(const ClusterConfig& config,
                              const std::function<bool()>& is_stopping);

}  // namespace quorate::door
