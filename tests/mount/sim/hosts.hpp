// The hosts of a trial. Each has a supervisor that restarts its mount and its applications.
#pragma once

#include <deque>

#include "tests/mount/sim/application.hpp"

namespace quorate::mount_sim {

struct Host {
  std::string name() const { return cache.filename(); }

  HostPlan plan;
  std::filesystem::path cache;
  LinkFaults link = {};
  // Both are null while it does not serve.
  SimMount* mount = nullptr;
  Tenancy* tenancy = nullptr;
};

class Hosts {
 public:
  // Must run on a thread of a process that never fails.
  Hosts(SimCluster& cluster, Bank& bank, const Plan& plan, const std::filesystem::path& caches);

  std::deque<Host>& all() { return hosts_; }
  Host& any() { return hosts_.at(random().next() % hosts_.size()); }
  // Kills them for good.
  void end_applications();

  std::int64_t owners() const { return owners_; }
  std::uint64_t errors() const;

 private:
  [[noreturn]] void supervise(Host& host);
  void begin_serving(Host& host, SimMount& mount);

  SimCluster& cluster_;
  Bank& bank_;
  const Habits& habits_;
  std::deque<Host> hosts_;
  std::deque<SimMount> mounts_;
  std::deque<Tenancy> tenancies_;
  std::int64_t owners_ = 0;
};

}  // namespace quorate::mount_sim
