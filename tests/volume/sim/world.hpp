// All that one trial consists of: three nodes with a volume, its hosts, and an operator.
#pragma once

#include "tests/volume/sim/sim_host.hpp"

namespace quorate::volume::simulation {

// Longer than any fault lasts, with the requests that wait for it.
inline constexpr std::int64_t kRecoveryUs = 60 * kSecond;

struct World {
  World(std::uint64_t seed, const std::filesystem::path& path)
      : directory(path), stage{.plan = Plan(seed)}, cluster(path) {}

  // Returns a host whose command runs, or null.
  SimHost* owner() {
    for (SimHost& host : hosts) {
      if (host.is_serving()) return &host;
    }
    return nullptr;
  }

  SimHost& wait_for_owner() {
    if (!poll_until([this] { return owner() != nullptr; }, kRecoveryUs))
      violate("no progress: no command runs");
    return *owner();
  }

  const std::filesystem::path directory;
  Stage stage;
  mount_sim::SimCluster cluster;
  mount_sim::LinkFaults no_faults;
  SimLink operator_link{cluster, no_faults};
  std::deque<SimHost> hosts;
  std::uint64_t restores = 0;
};

}  // namespace quorate::volume::simulation
