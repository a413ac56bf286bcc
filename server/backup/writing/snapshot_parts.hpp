// A snapshot of this process's node, cut into the parts that a backup stores. Blocks.
#pragma once

#include <memory>
#include <string>

#include "core/storage/snapshot_pipe.hpp"
#include "server/cluster/running_cluster.hpp"

namespace quorate {

class SnapshotParts {
 public:
  virtual ~SnapshotParts() = default;
  virtual Result<SnapshotPipe::Head> head() = 0;
  // Follows head(). Returns an empty string after the last part.
  virtual Result<std::string> next() = 0;
};

// Reads the database while the parts are taken, and needs no room on the disk.
std::unique_ptr<SnapshotParts> stream_snapshot_parts(RunningCluster& cluster, DatabaseId id);

// Whether a stream has failed for a reason that a copy does not have: so much is written that a
// copy is the smaller burden.
inline bool needs_copy(const Error& error) {
  return error.code == ErrorCode::overloaded;
}

// Copies the database first, to a file that is removed afterwards.
std::unique_ptr<SnapshotParts> copy_snapshot_parts(RunningCluster& cluster, DatabaseId id);
// Removes that file, which a process leaves if it ends meanwhile.
void remove_snapshot_copy(const ClusterConfig& config);

}  // namespace quorate
