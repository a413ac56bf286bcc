// The parts of a process by which its health is judged. All that it refers to is thread-safe, and
// must outlive each judgement.
#pragma once

#include <atomic>

#include "core/coordinator/cluster.hpp"
#include "core/coordinator/database.hpp"
#include "server/cluster/running_cluster.hpp"

namespace quorate {

struct JudgedProcess {
  RunningCluster& running;
  Cluster& cluster;
  Database& main;
  // Whether the database replicates itself.
  bool is_shared = false;
  // Whether the process has been told to stop.
  const std::atomic<bool>& draining;
};

}  // namespace quorate
