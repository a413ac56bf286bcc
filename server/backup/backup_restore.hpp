// Brings a node's database and log to the state of any moment that a backup covers.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "core/cluster/cluster_config.hpp"
#include "server/backup/backup_catalog.hpp"

namespace quorate {

// The last moment before both, if they are given.
struct BackupMoment {
  std::optional<Index> index = {};
  std::optional<std::int64_t> time_ms = {};
};

struct RestoredNode {
  // The last entry of the former cluster that it has.
  Index index = 0;
  // Its digest, if the backup knows it.
  std::optional<Digest> digest = {};
  std::string cluster_id;
  // The moment came after the last that was written, as far as the backup knows.
  bool is_after_end = false;
  // What is wrong with a later snapshot that had to be passed over; usually empty.
  std::string damage = {};
};

// Is told how many of how many files have been read.
using OnRead = std::function<void(std::uint64_t done, std::uint64_t total)>;

// Fails with precondition_failed if the node has a database, or a file that would be applied to a
// new one, such as a journal.
Result<void> check_vacant(const NodeConfig& node);

// Creates the node's files, with exactly the content of that moment. They begin a new cluster of
// one node. Errors: not_found (the backup does not cover the moment), io_error, disk_full, corrupt
// (also if the content differs from what the cluster had).
Result<RestoredNode> restore_node(BackupStore& store, const BackupCatalog& catalog,
                                  const BackupMoment& moment, const NodeConfig& node,
                                  const OnRead& on_read);

// The same in a directory of its own below `directory`, which is removed afterwards.
Result<RestoredNode> verify_backup(BackupStore& store, const BackupCatalog& catalog,
                                   const BackupMoment& moment, const std::string& directory,
                                   const OnRead& on_read);

}  // namespace quorate
