// Finds the hosts of a volume, and waits for an owner.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "clients/volume/cli/volume_call.hpp"

namespace quorate::volume {

struct RunningOwner {
  std::string host;
  std::string directory;
};

// Those that are reporting.
struct LiveHosts {
  std::optional<RunningOwner> owner = {};
  std::vector<std::string> standby_ids = {};
};

Result<LiveHosts> find_live_hosts(VolumeCall& call);

// If that host is this machine, also waits for its mount, since the user's next command would
// otherwise write into the bare directory. Returns false after half a minute.
bool await_running_owner(VolumeCall& call);

}  // namespace quorate::volume
