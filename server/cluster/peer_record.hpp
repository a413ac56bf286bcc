// The file `peers` in a node's log directory: what keeps copies of a cluster away from their
// originals (server/cluster/branch_choice.hpp). Blocks.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "base/util/error.hpp"
#include "core/cluster/cluster_config.hpp"

namespace quorate {

struct PeerRecord {
  // nullopt: not known.
  std::optional<std::uint32_t> branch = {};
  // The addresses in --cluster and --join when the node last ran in that branch.
  std::set<std::string> named = {};
  // These files were started while their original was running.
  bool is_copy = false;
  bool operator==(const PeerRecord&) const = default;
};

// A file that is missing or damaged counts as an empty record.
PeerRecord read_peer_record(const NodeConfig& node);
// Errors: disk_full, io_error.
Result<void> write_peer_record(const NodeConfig& node, const PeerRecord& record);

}  // namespace quorate
