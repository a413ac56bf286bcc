// Applies the cluster's rows to a replica, and checks that they form a tree. A check looks only at
// what has changed since the last one.
//
// Threads: one at a time. Errors: corrupt, and the cache's disk_full and io_error.
#pragma once

#include <unordered_set>

#include "clients/volume/tree/tree_replica.hpp"

namespace quorate::volume {

class ReplicaBuilder {
 public:
  // Forgets the replica's inodes and names, but not its blocks.
  explicit ReplicaBuilder(TreeReplica& replica);

  Result<void> apply(const Change& change);
  // The replica must have all changes up to this state.
  Result<void> complete(const VolumeState& state);

 private:
  using InodeSet = std::unordered_set<InodeId>;

  Result<void> apply_row(const CutRow& row);
  Result<void> apply_row(const BlockRow& row);
  Result<void> apply_row(const InodeRow& row);
  Result<void> apply_row(const NameRow& row);
  static Result<void> apply_row(const EditRow& row);
  Result<void> check_inode(InodeId id, InodeSet& rooted);
  // `rooted` has the directories that are known to be below the root.
  Result<void> check_ancestors(InodeId directory, InodeSet& rooted) const;

  TreeReplica& replica_;
  InodeSet unchecked_;
};

}  // namespace quorate::volume
