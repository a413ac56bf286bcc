// Says where a process keeps uploaded files: beside the log of its first node, which may be a
// witness.
#pragma once

#include <string>

#include "core/cluster/cluster_config.hpp"

namespace quorate {

struct UploadPlace {
  // The bases that a process makes at once, for restores and new databases.
  static constexpr std::size_t kBaseSlots = 5;

  static UploadPlace of(const ClusterConfig& config) {
    const NodeConfig& first = config.nodes.front();
    return {.log = first.log, .node = first.id, .engine = config.engine};
  }

  // Empty if the database replicates itself.
  std::string log;
  std::string node;
  // The name of the engine that checks an uploaded database.
  std::string engine;
};

}  // namespace quorate
