// Finds the hosts of a volume, and waits for an owner.
#pragma once

#include "clients/volume/cli/volume_call.hpp"
#include "clients/volume/link/live_hosts.hpp"

namespace quorate::volume {

Result<LiveHosts> find_live_hosts(VolumeCall& call);

// If that host is this machine, also waits for its mount, since the user's next command would
// otherwise write into the bare directory. Returns false after half a minute.
bool await_running_owner(VolumeCall& call);

}  // namespace quorate::volume
