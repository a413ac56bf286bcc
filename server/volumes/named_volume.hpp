// The volume that a route under /v1/volumes/{name} is about.
#pragma once

#include <string>

#include "protocol/volumes/volume_state.hpp"
#include "server/api/cluster_services.hpp"

namespace quorate::volume {

struct NamedVolume {
  ServedDatabases::Handle served;
  VolumeState state;
  // With the usual time for a request.
  WriteOptions options;
};

// Passes on an error in `name`. The references must outlive the coroutine.
// Errors: unknown_database, not_a_volume.
boost::asio::awaitable<Result<NamedVolume>> find_named_volume(const ClusterServices& services,
                                                              const HttpRequest& request,
                                                              Result<std::string> name);

}  // namespace quorate::volume
