// The faults of the nodes, and of one host's link to them. Some block until they are over.
#pragma once

#include "tests/mount/sim/sim_cluster.hpp"

namespace quorate::mount_sim {

using ClusterFault = void (*)(SimCluster& cluster, LinkFaults& link);

// The length of a fault. Some outlast a lease.
std::int64_t some_time_us();

void kill_leader(SimCluster& cluster, LinkFaults& link);
void pause_leader(SimCluster& cluster, LinkFaults& link);
void lose_responses(SimCluster& cluster, LinkFaults& link);
void kill_nodes(SimCluster& cluster, LinkFaults& link);
void isolate_leader(SimCluster& cluster, LinkFaults& link);
void roughen_network(SimCluster& cluster, LinkFaults& link);
void cut_link(SimCluster& cluster, LinkFaults& link);

}  // namespace quorate::mount_sim
