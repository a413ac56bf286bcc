// A machine that runs the ownership protocol as `quorate run` does, and a supervisor that starts it
// again whenever it ends.
#pragma once

#include "clients/fuse/patience.hpp"
#include "clients/volume/link/cluster_volume.hpp"
#include "clients/volume/tree/volume_cache.hpp"
#include "tests/mount/sim/sim_cluster.hpp"
#include "tests/volume/sim/application.hpp"

namespace quorate::volume::simulation {

// The faults outlive it.
struct SimLink {
  SimLink(mount_sim::SimCluster& cluster, mount_sim::LinkFaults& faults)
      : client(cluster.nodes_behind(faults), "", is_cancelled) {}

  const std::atomic<bool> is_cancelled = false;
  ClusterClient client;
  ClusterVolume volume{client, {.name = mount_sim::kDatabaseName, .id = mount_sim::kDatabaseId}};
};

class SimHost {
 public:
  SimHost(mount_sim::SimCluster& cluster, Stage& stage, const std::filesystem::path& cache_path);

  std::string name() const { return cache.path.filename(); }
  // The latest ones.
  Process& process() { return processes_.back(); }
  Application& application() { return applications_.back(); }
  bool is_serving() { return process().is_alive() && application().is_running(); }
  void kill_and_wipe();

  // Without a lock, which a killed process would keep.
  const VolumeCache cache;
  mount_sim::LinkFaults link;
  // Since this process has started.
  bool has_damaged_cache = false;

 private:
  void start();
  void stand_by_and_own();

  mount_sim::SimCluster& cluster_;
  Stage& stage_;
  std::deque<Process> processes_;
  std::deque<Application> applications_;
  bool has_moved_ = false;
  fuse::Millis stays_stuck_until_{0};
};

}  // namespace quorate::volume::simulation
