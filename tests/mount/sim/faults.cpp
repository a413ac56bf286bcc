#include "tests/mount/sim/faults.hpp"

#include <fstream>

#include "core/cluster/database_info.hpp"
#include "tests/mount/sim/cluster_faults.hpp"

namespace quorate::mount_sim {
namespace {

template <ClusterFault Cause>
void on_cluster(SimCluster& cluster, Host& host) {
  Cause(cluster, host.link);
}

// For longer than a commit waits.
void hold_commit(SimCluster&, Host& host) {
  host.link = {.hold_at_commit_us = random().between(30, 45) * kSecond};
  poll_until([&host] { return host.link.hold_at_commit_us == 0; }, 3 * kSecond);
  if (std::exchange(host.link.hold_at_commit_us, 0) == 0)
    sleep_us(host.link.holds_requests_us - now_us() + 4 * kSecond);
}

// Often waits for the moment at which one writes. Returns null if there is none for a while.
Client* find_client(Host& host, bool is_helper) {
  const bool wants_writer = random().chance(700);
  for (int tries = 0; tries < 300 && host.mount != nullptr; ++tries, sleep_us(kMs / 2)) {
    std::vector<Client*> clients = host.mount->clients(is_helper);
    if (wants_writer) std::erase_if(clients, [](const Client* each) { return !each->has_written; });
    if (!clients.empty()) return clients.at(random().next() % clients.size());
  }
  return nullptr;
}

template <bool IsHelper, bool Kills>
void strike_client(SimCluster&, Host& host) {
  if (Client* const client = find_client(host, IsHelper))
    Kills ? client->end() : client->pause(some_time_us());
}

void kill_mount(SimCluster&, Host& host) {
  find_client(host, false);
  if (host.mount != nullptr) host.mount->end();
}

void pause_mount(SimCluster&, Host& host) {
  find_client(host, false);
  const std::int64_t time_us = some_time_us();
  if (host.mount != nullptr) host.mount->pause(time_us);
  if (random().chance(500)) sleep_us(time_us);
}

void damage_cache(SimCluster&, Host& host) {
  const auto path = host.cache / (database_id_text(kDatabaseId) + ".db");
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::ate);
  const std::string garbage(512, 'x');
  const auto blocks = static_cast<std::int64_t>(file.tellp()) / std::ssize(garbage);
  if (blocks > 0) file.seekp(random().between(0, blocks - 1) * std::ssize(garbage)) << garbage;
}

void damage_wal_index(SimCluster&, Host& host) {
  if (host.mount != nullptr) host.mount->damage_wal_index();
}

void write_stray_page(SimCluster&, Host& host) {
  if (host.mount != nullptr) host.mount->has_stray_write = true;
}

constexpr auto kFaults = std::to_array<Fault>({
    {"killed leader", on_cluster<kill_leader>, true},
    {"lost responses", on_cluster<lose_responses>, true},
    {"killed nodes", on_cluster<kill_nodes>},
    {"paused leader", on_cluster<pause_leader>},
    {"leader cut off", on_cluster<isolate_leader>},
    {"rough network", on_cluster<roughen_network>},
    {"mount cut off", on_cluster<cut_link>},
    {"commit held up", hold_commit},
    {"killed application", strike_client<false, true>},
    {"paused application", strike_client<false, false>},
    {"killed helper", strike_client<true, true>},
    {"paused helper", strike_client<true, false>},
    {"killed mount", kill_mount},
    {"paused mount", pause_mount},
    {"damaged cache", damage_cache},
    {"damaged WAL index", damage_wal_index},
    {"stray write", write_stray_page},
});

}  // namespace

std::span<const Fault> all_faults() {
  return kFaults;
}

}  // namespace quorate::mount_sim
