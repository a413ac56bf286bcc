// Brings the files of an earlier release to the newest format, before the nodes of this process are
// opened (docs/internals/formats.md). Cluster id, members, positions, mode and keys stay. A process
// may be killed at any point: its next start continues.
#pragma once

#include <functional>

#include "base/util/error.hpp"
#include "core/cluster/cluster_config.hpp"
#include "server/joining/node_gate.hpp"

namespace quorate::door {

// Returns at once for the newest format. Otherwise blocks until a majority of the voters takes
// part, for ten minutes at most, and then until the work is done. `gate` may be null. Errors:
// shutting_down (`is_stopping` returned true), precondition_failed (a member runs release 1.0),
// no_leader, corrupt, identity_mismatch, io_error, disk_full.
Result<void> upgrade_files(const ClusterConfig& config, NodeGate* gate,
                           const std::function<bool()>& is_stopping);

}  // namespace quorate::door
