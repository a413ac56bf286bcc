// The database of a node of Quorate 0.1: recognizes it, applies that release's log entries to it,
// and gives it the tables of 0.2. Every step can be repeated after a crash. Blocks. Except for
// is_former_database(), the caller must hold the lock of the node's log.
#pragma once

#include <span>
#include <string>

#include "core/cluster/cluster_config.hpp"
#include "core/consensus/log_store.hpp"

namespace quorate::door {

struct FormerMeta {
  std::string cluster_id;
  NodeId node_id;
  Position applied;
  Membership membership;
  // This describes a snapshot that waits to replace the database. Its node id may be that
  // of another node.
  bool is_snapshot = false;
};

// Returns whether the node has a log, and a database or a complete snapshot in the format of 0.1.
// Changes nothing, and reads only a few pages.
bool is_former_database(const NodeConfig& node);

// Changes nothing. With `checks_pages`, reads the whole file. Errors: corrupt, io_error.
Result<FormerMeta> read_former_meta(const NodeConfig& node, bool checks_pages);

// Runs the entries that follow the database's position, up to the first restore, and rolls them
// back. The error names the entry that fails.
Result<void> try_entries(const NodeConfig& node, std::span<const Entry> entries);

// Replaces the database by the snapshot that waits. Errors: corrupt, io_error, disk_full.
Result<void> install_former_snapshot(const NodeConfig& node);

// Durably applies the committed entries up to `last`. The error names the entry that fails; those
// before it stay applied.
Result<void> apply_entries(const NodeConfig& node, LogStore& log, Index last);

// Durably turns `_cluster_meta` into that of 0.2, which completes the node's upgrade. A database
// that is trusted also gets its indexes on expressions rebuilt.
Result<void> convert_database(const NodeConfig& node, bool is_trusted);

}  // namespace quorate::door
