// Numbers what a cluster stores (docs/internals/formats.md). A format only rises, and the releases
// before it cannot read it. The numbers are in users' files.
#pragma once

#include <cstdint>

namespace quorate {

enum class ClusterFormat : std::uint8_t {
  // The log has rows, as in release 0.2. server/legacy turns the SQL of 0.1 into this.
  rows = 2,
  // The log has pages. An engine's content is the same in all later formats.
  pages = 3,
  // The log may have entries of other databases than `main`.
  databases = 4,
  // The catalog holds the cluster's state, and there may be volumes.
  catalog = 5,
};

inline constexpr ClusterFormat kNewestFormat = ClusterFormat::catalog;

}  // namespace quorate
