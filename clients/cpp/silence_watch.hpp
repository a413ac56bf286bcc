// Tells a silent node from one that works long on a request, by probes beside that request. A node
// counts as silent only while another one responds: otherwise the fault may be the client's, and
// there is nowhere to go.
//
// Threads: that of the request. Never blocks.
#pragma once

#include "clients/cpp/cluster_nodes.hpp"

namespace quorate {

class SilenceWatch {
 public:
  // All must outlive the watch. `url` is one of the candidates.
  SilenceWatch(ClusterNodes& nodes, const std::string& url,
               const std::vector<std::string>& candidates)
      : nodes_(nodes), url_(url), candidates_(candidates) {}

  // Sends the probes that are due, and returns whether the node has been silent for so long.
  bool is_silent_for(std::chrono::milliseconds limit, const FetchProgress& progress);

 private:
  ClusterNodes& nodes_;
  const std::string& url_;
  const std::vector<std::string>& candidates_;
  // When the last doubt arose.
  SteadyTime doubted_at_ = SteadyTime::min();
};

}  // namespace quorate
