// Keeps this process's node on the BackupRoster, on a thread of its own. It commits nothing in a
// cluster without backups.
#pragma once

#include <thread>

#include "server/cluster/running_cluster.hpp"

namespace quorate {

// The cluster must outlive the thread, which ends within a second of being asked to. There is no
// thread for a witness, or for a process that has all nodes.
std::jthread keep_backup_roster(RunningCluster& running, bool has_setting);

}  // namespace quorate
