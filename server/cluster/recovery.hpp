// Continues with one copy of a cluster's content, as a new cluster of one node. The new cluster has
// its own id, so that no former node can vote in it or bring back its old content. Blocks.
//
// The kept node's new log is first created in a directory next to the old one. Renaming it to
// LOG.recovered commits the recovery: from then on, no node starts until the recovery is finished,
// and finishing it can be retried after a crash at any point. Replaced files are moved into a
// directory next to the database that they belong to. Nothing is deleted.
#pragma once

#include <string>
#include <vector>

#include "base/util/error.hpp"
#include "core/cluster/cluster_config.hpp"
#include "server/cluster/database_recovery.hpp"
#include "server/cluster/local_copy.hpp"

namespace quorate {

// Returns whether a recovery that keeps this node's copy has been committed but not finished.
bool is_being_recovered(const NodeConfig& node);
// Returns identity_mismatch, with instructions, if this is the case for one of the nodes.
Result<void> check_none_is_being_recovered(const std::vector<NodeConfig>& nodes);

// Commits the recovery. On failure, everything is as before. Errors: io_error, disk_full, corrupt.
Result<void> begin_recovery(const LocalCopy& kept, const std::string& cluster_id);

// Applies the entries that the databases lack, and takes the resulting content for right. It drops
// those that do not fit a database that another program or the disk has changed. Comes between the
// other two steps, and may be repeated. Errors: io_error, disk_full, corrupt.
Result<RecoveryLosses> trust_recovered_copy(const LocalCopy& kept, const RecoveryChoices& choices);

struct Recovered {
  std::string cluster_id;
  std::string node;
  // Directories that contain the replaced files.
  std::vector<std::string> set_aside;
};

// Finishes the recovery. `copies` lists all copies, including the kept one. Error: io_error, after
// which it has to be called again.
Result<Recovered> finish_recovery(const LocalCopy& kept, const std::vector<LocalCopy>& copies);

}  // namespace quorate
