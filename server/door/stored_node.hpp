// Finds out in which format a stopped node's files are. Changes nothing. Blocks.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>

#include "core/cluster/cluster_config.hpp"
#include "core/storage/file_log_store.hpp"

namespace quorate::door {

// What a node has of `main`. The numbers travel between doors.
enum class MainKind : std::uint8_t {
  // It is missing or unreadable, or nothing shows that it has ever had the cluster's content.
  none = 0,
  pages = 1,
  rows = 2,
  // The node did not trust them.
  doubted_rows = 3,
  // They are damaged, or the log does not continue them.
  unusable_rows = 4,
};

struct StoredNode {
  NodeConfig config;
  LogOwner owner;
  // The last one that was written to the log.
  Membership membership;
  // One of the first three. A database of 0.1 counts as rows.
  MainKind copy = MainKind::none;
  // The position of the database, if it has one and no snapshot is about to replace it.
  Index applied = 0;
  // The node could start as it is.
  bool is_current = false;

  bool has_rows() const { return copy == MainKind::rows; }
};

// Whether the database or the catalog has the newest format. Reads little.
bool has_newest_format(const NodeConfig& node);

// Whether release 0.1 or 0.2 has written this database or snapshot.
bool is_file_of_rows(const std::filesystem::path& file);

// Returns nullopt if the node has no sound log of a cluster; opening the node deals with that.
// Errors: identity_mismatch, io_error (also if another process uses the files).
Result<std::optional<StoredNode>> read_stored_node(const NodeConfig& node,
                                                   const std::string& cluster_id);

}  // namespace quorate::door
