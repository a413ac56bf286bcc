// Reads the release that a cluster follows from the response of GET /v1/cluster.
#pragma once

#include "common/json/json_tree.hpp"
#include "core/cluster/behaviours.hpp"

namespace quorate {

// A server of 0.4 names none, and a later one may name a release that this one does not know.
inline Compatibility compatibility_in(const JsonTree& cluster) {
  return parse_compatibility(
             cluster.value("settings", JsonTree::object()).value("compatibility", "0.4"))
      .value_or(kNewestCompatibility);
}

}  // namespace quorate
