// Brings a node's databases and log to the state of any moment that a backup covers.
#pragma once

#include <string>

#include "core/cluster/cluster_config.hpp"
#include "server/backup/format/backup_point.hpp"
#include "server/backup/restoring/restored_node.hpp"

namespace quorate {

// Fails with precondition_failed if the node has a database, or a file that would be applied to a
// new one, such as a journal.
Result<void> check_vacant(const NodeConfig& node);

// Creates the node's files, with exactly the content of that moment. They begin a new cluster of
// one node. `database` chooses one, unless it is empty; see restore_databases(). Errors: not_found
// (the backup does not cover the moment), io_error, disk_full, corrupt (also if the content differs
// from what the cluster had).
Result<RestoredNode> restore_node(BackupStore& store, const BackupCatalog& catalog,
                                  const BackupMoment& moment, const std::string& database,
                                  const NodeConfig& node, const OnRead& on_read);

// The same in a directory of its own below `directory`, which is removed afterwards.
Result<RestoredNode> verify_backup(BackupStore& store, const BackupCatalog& catalog,
                                   const BackupMoment& moment, const std::string& database,
                                   const std::string& directory, const OnRead& on_read);

}  // namespace quorate
