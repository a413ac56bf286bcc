// Applies the entries with which Quorate 0.1 restores a database file. Chunks are collected in
// LOG.replacement, and the last entry turns that file into the snapshot LOG.snapshot. Blocks. May
// throw SQLite::Exception and std::filesystem::filesystem_error.
#pragma once

#include <filesystem>

#include "core/cluster/cluster_config.hpp"
#include "server/door/sql/former_tables.hpp"
#include "server/door/sql/sql_entries.hpp"

namespace quorate::door {

inline std::filesystem::path snapshot_of(const NodeConfig& node) {
  return node.log + ".snapshot";
}

// Returns whether there is a snapshot now. `meta` is the database's row with the position of this
// entry. A file that is no sound database changes nothing, as on every other node. Errors: corrupt
// (this node lacks chunks), io_error, disk_full.
Result<bool> apply_restore_step(const NodeConfig& node, const RestoreStep& step, MetaRow meta);

// Replaces the database by the snapshot, with this node's id and role, and removes the snapshot.
// Errors: io_error, disk_full.
Result<void> install_snapshot(const NodeConfig& node);

}  // namespace quorate::door
