// Stops a node that bootstraps a cluster with its own --backup-to, if the nodes do not share that.
// They can compare their directories only once they are members. A node that had files before its
// start keeps running, and only its status fails.
#pragma once

#include <string>
#include <thread>

#include "server/settings/settings_service.hpp"

namespace quorate {

class BootstrapCheck {
 public:
  // Call it before the node has created its files.
  static bool applies_to(const ServeConfig& config);

  // Watches on a thread of its own, and sends the process SIGTERM for a refusal. Both arguments
  // must outlive finish().
  void start(Cluster& cluster, const SettingsService& settings);
  // Ends the thread. Error: malformed_request, with the cause and the remedy.
  Result<void> finish();

 private:
  std::string refusal_;
  std::jthread thread_;
};

}  // namespace quorate
