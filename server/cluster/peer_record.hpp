// The file `peers` in a node's log directory: what the node remembers of how it was started, to
// tell a move from a copy (server/cluster/relocation.hpp). Blocks.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "core/cluster/cluster_config.hpp"
#include "core/util/error.hpp"

namespace quorate {

struct PeerRecord {
  // The addresses of other nodes in --cluster and --join, when the cluster last knew this node.
  std::set<std::string> named = {};
  // The cluster has refused these files because their original was running.
  bool is_copy = false;
  bool operator==(const PeerRecord&) const = default;
};

std::filesystem::path peer_record_path(const NodeConfig& node);
// A file that is missing or damaged counts as an empty record.
PeerRecord read_peer_record(const NodeConfig& node);
// Errors: disk_full, io_error.
Result<void> write_peer_record(const NodeConfig& node, const PeerRecord& record);

}  // namespace quorate
