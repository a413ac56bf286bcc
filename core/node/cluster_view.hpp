// The cluster as one node sees it, for GET /v1/cluster.
#pragma once

#include "core/node/node.hpp"
#include "core/node/node_view.hpp"

namespace quorate {

ClusterStatus status_of(const NodeView& view, const NodeId& viewer, const Timing& timing);

}  // namespace quorate
