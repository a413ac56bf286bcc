// Numbers what a cluster stores (docs/internals/formats.md). The numbers are in users' files.
// Nodes run only in the newest format, to which server/door brings the others.
#pragma once

#include <cstdint>
#include <string_view>

namespace quorate {

enum class ClusterFormat : std::uint8_t {
  // The log has rows, or SQL.
  rows = 2,
  // The log has pages. An engine's content is the same in all later formats.
  pages = 3,
  // The log may have entries of other databases than `main`.
  databases = 4,
  // The catalog holds the cluster's state, and there may be volumes.
  catalog = 5,
};

inline constexpr ClusterFormat kNewestFormat = ClusterFormat::catalog;

// For a node that finds its cluster running in an earlier format.
inline constexpr std::string_view kWaysToUpgrade =
    "Either run release 1.0 on every node, run `quorate cluster upgrade` with it, and then upgrade "
    "node by node; or stop all nodes, and start them all with this release.";

}  // namespace quorate
