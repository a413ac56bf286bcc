#include "tests/mount/sim/cluster_faults.hpp"

#include <array>

namespace quorate::mount_sim {

std::int64_t some_time_us() {
  return random().between(0, random().chance(400) ? 6 * kSecond : 300 * kMs);
}

void kill_leader(SimCluster& cluster, LinkFaults&) {
  if (cluster.is_whole()) cluster.kill(cluster.leader(), some_time_us());
}

void pause_leader(SimCluster& cluster, LinkFaults&) {
  const std::string leader = cluster.leader();
  cluster.pause(leader, some_time_us());
}

void lose_responses(SimCluster&, LinkFaults& link) {
  link.loses_responses_us = now_us() + random().between(0, 30 * kMs);
  sleep_us(3 * kSecond);
}

void kill_nodes(SimCluster& cluster, LinkFaults&) {
  for (const std::string& name : cluster.names()) {
    if (random().chance(500)) cluster.kill(name, some_time_us());
  }
}

void isolate_leader(SimCluster& cluster, LinkFaults&) {
  cluster.isolate(cluster.leader());
  sleep_us(some_time_us());
  cluster.network().heal();
}

void roughen_network(SimCluster& cluster, LinkFaults&) {
  cluster.network().drop_per_thousand = static_cast<int>(random().between(0, 100));
  cluster.network().duplicate_per_thousand = static_cast<int>(random().between(0, 100));
  cluster.network().max_delay_us = random().between(500, 20 * kMs);
}

void cut_link(SimCluster& cluster, LinkFaults& link) {
  link.only_node = random().chance(300) ? cluster.leader() : "";
  const std::array kinds{&link.loses_requests_us, &link.loses_responses_us,
                         &link.holds_requests_us};
  *kinds.at(random().next() % kinds.size()) = now_us() + some_time_us();
}

}  // namespace quorate::mount_sim
