// Stops a process whose own --mode is not its cluster's. Its files may be behind, so that is
// certain only once it has caught up.
#pragma once

#include <optional>
#include <thread>

#include "core/coordinator/cluster.hpp"

namespace quorate {

class ModeCheck {
 public:
  // Watches on a thread of its own, and sends the process SIGTERM for a refusal. The cluster must
  // outlive finish().
  void start(const Cluster& cluster, ConsistencyMode given);
  // Ends the thread. Error: malformed_request, with the remedy.
  Result<void> finish();

 private:
  std::optional<ConsistencyMode> other_mode_;
  std::jthread thread_;
};

}  // namespace quorate
