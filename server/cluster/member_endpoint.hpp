// How a process that is one node of a cluster listens for the others and introduces itself.
#pragma once

#include <string>

#include "core/cluster/cluster_config.hpp"
#include "server/peer/peer_options.hpp"

namespace quorate {

// `cluster_id` is empty if the node belongs to no cluster yet. Fails if its certificates cannot be
// read.
Result<PeerOptions> member_peer_options(const ClusterConfig& config, const std::string& cluster_id,
                                        Instance instance);

}  // namespace quorate
