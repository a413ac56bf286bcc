// What a restore from a backup has made, and how its files become a new cluster of one node.
#pragma once

#include <cstddef>
#include <filesystem>
#include <optional>
#include <string>

#include "core/cluster/cluster_config.hpp"
#include "core/consensus/types.hpp"
#include "core/util/digest.hpp"
#include "core/util/error.hpp"

namespace quorate {

struct RestoredNode {
  // The last entry of the former cluster that it has.
  Index index = 0;
  // The digest of `main`, if that was restored and the backup knows it.
  std::optional<Digest> digest = {};
  std::string cluster_id = {};
  // The moment came after the last that was written, as far as the backup knows.
  bool is_after_end = false;
  // What is wrong with a later snapshot that had to be passed over; usually empty.
  std::string damage = {};
  // How many databases besides `main` were restored.
  std::size_t further_databases = 0;
};

// Returns the node that a restore makes in a directory of its own.
NodeConfig restored_node_in(const std::filesystem::path& directory);

// Gives the node's `main` an empty log, as the only node of a new cluster. Blocks. Errors:
// io_error, disk_full, corrupt.
Result<void> begin_restored_cluster(const NodeConfig& node, const std::string& cluster_id);

}  // namespace quorate
