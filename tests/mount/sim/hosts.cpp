#include "tests/mount/sim/hosts.hpp"

#include <fmt/format.h>

namespace quorate::mount_sim {

using mount::MountMode;

Hosts::Hosts(SimCluster& cluster, Bank& bank, const Plan& plan, const std::filesystem::path& caches)
    : cluster_(cluster), bank_(bank), habits_(plan.habits) {
  for (const HostPlan& planned : plan.hosts) {
    Host& host = hosts_.emplace_back(planned, caches / fmt::format("host{}", hosts_.size() + 1));
    std::filesystem::create_directory(host.cache);
    Process::current().spawn([this, &host] { supervise(host); });
  }
}

// It goes on while the mount is paused, as does the timer that ends an owner's command.
void Hosts::supervise(Host& host) {
  for (;; sleep_us(random().between(0, kSecond))) {
    SimMount& mount = mounts_.emplace_back(cluster_, host.link, host.plan, host.cache);
    mount.spawn(
        [this, &host, &mount] { mount.start() ? begin_serving(host, mount) : mount.end(); });
    for (; mount.is_alive() && !mount.must_stop(); sleep_us(20 * kMs)) {
      if (host.mount == nullptr || mount.clients(false).size() >= host.plan.applications) continue;
      Client& client = mount.new_client(false);
      client.spawn([&client, tenancy = host.tenancy] { Application(client, *tenancy).run(); });
    }
    trace("the mount of " + host.name() + " ends");
    mount.end();
    host.mount = nullptr;
    host.tenancy = nullptr;
  }
}

void Hosts::begin_serving(Host& host, SimMount& mount) {
  trace("the mount of " + host.name() + " serves");
  const bool is_owner = host.plan.mode == MountMode::exclusive;
  for (const Host& other : hosts_) {
    if (is_owner && other.plan.mode == MountMode::exclusive && other.mount != nullptr &&
        !other.mount->clients(false).empty() && !mount.must_stop())
      violate("two owners run their applications at once");
  }
  host.mount = &mount;
  host.tenancy = &tenancies_.emplace_back(Tenancy{.bank = bank_,
                                                  .habits = habits_,
                                                  .owner = is_owner ? ++owners_ : 0,
                                                  .may_write = host.plan.may_write});
}

void Hosts::end_applications() {
  for (Host& host : hosts_) {
    host.plan.applications = 0;
    if (host.mount == nullptr) continue;
    for (Client* client : host.mount->clients(false)) client->end();
  }
}

std::uint64_t Hosts::errors() const {
  std::uint64_t errors = 0;
  for (const Tenancy& tenancy : tenancies_) errors += tenancy.errors;
  return errors;
}

}  // namespace quorate::mount_sim
