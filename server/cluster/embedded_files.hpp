// The files of an embedded cluster. This process has access to the files of all nodes. Blocks.
#pragma once

#include <string>

#include "base/util/error.hpp"
#include "core/cluster/cluster_config.hpp"

namespace quorate {

// Prepares the files for starting the nodes and returns the cluster's id. A new cluster gets an id,
// and the first node's existing content is copied to all nodes. In an existing cluster, a node
// without files is left alone and joins once there is a leader. If the others cannot elect a leader
// without it, it is removed first, provided that they overlap with every majority that may have
// acknowledged something. A node that cannot be opened is retried later, unless it is needed here.
// Errors: identity_mismatch, io_error, corrupt.
Result<std::string> bring_up_files(const ClusterConfig& config);

}  // namespace quorate
