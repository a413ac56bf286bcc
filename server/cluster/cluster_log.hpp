// Logs what happens to the cluster as a whole: another leader, another mode, members that come and
// go.
#pragma once

#include "core/coordinator/coordinator.hpp"

namespace quorate {

class ClusterLog {
 public:
  // Call this periodically. Logs what has changed since the last call.
  void note(const ClusterStatus& status);

 private:
  void note_troubles(const std::vector<NodeStatus>& nodes);
  void note_members(const std::vector<NodeStatus>& nodes);

  // Empty before the first leader is known.
  ClusterStatus last_;
};

}  // namespace quorate
