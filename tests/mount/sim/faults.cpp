#include "tests/mount/sim/faults.hpp"

#include <fstream>

#include "core/cluster/database_info.hpp"

namespace quorate::mount_sim {
namespace {

std::int64_t some_time_us() {
  return random().between(0, random().chance(400) ? 6 * kSecond : 300 * kMs);
}

void kill_leader(SimCluster& cluster, Host&) {
  if (cluster.is_whole()) cluster.kill(cluster.leader(), some_time_us());
}

void lose_responses(SimCluster&, Host& host) {
  host.link.loses_responses_us = now_us() + random().between(0, 30 * kMs);
  sleep_us(3 * kSecond);
}

void kill_nodes(SimCluster& cluster, Host&) {
  for (const std::string& name : cluster.names()) {
    if (random().chance(500)) cluster.kill(name, some_time_us());
  }
}

void isolate_leader(SimCluster& cluster, Host&) {
  cluster.isolate(cluster.leader());
  sleep_us(some_time_us());
  cluster.network().heal();
}

void roughen_network(SimCluster& cluster, Host&) {
  cluster.network().drop_per_thousand = static_cast<int>(random().between(0, 100));
  cluster.network().duplicate_per_thousand = static_cast<int>(random().between(0, 100));
  cluster.network().max_delay_us = random().between(500, 20 * kMs);
}

void cut_link(SimCluster& cluster, Host& host) {
  LinkFaults& link = host.link;
  link.only_node = random().chance(300) ? cluster.leader() : "";
  const std::array kinds{&link.loses_requests_us, &link.loses_responses_us,
                         &link.holds_requests_us};
  *kinds.at(random().next() % kinds.size()) = now_us() + some_time_us();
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
    {"killed leader", kill_leader, true},
    {"lost responses", lose_responses, true},
    {"killed nodes", kill_nodes},
    {"paused leader",
     [](SimCluster& cluster, Host&) { cluster.pause(cluster.leader(), some_time_us()); }},
    {"leader cut off", isolate_leader},
    {"rough network", roughen_network},
    {"mount cut off", cut_link},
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
