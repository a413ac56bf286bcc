// A host's copy of a volume, which a follower builds and an owner continues.
//
// Threads: one at a time.
#pragma once

#include <set>

#include "clients/volume/tree/cached_blocks.hpp"
#include "clients/volume/tree/inode_table.hpp"
#include "clients/volume/tree/name_table.hpp"
#include "protocol/volumes/volume_state.hpp"

namespace quorate::volume {

struct TreeReplica {
  explicit TreeReplica(VolumeCache cache) : blocks(std::move(cache)) {}

  // These keep the inodes' counts of names and subdirectories, in whatever order they are called.
  void add_name(TreeName name);
  void erase_name(const TreeName& name);
  TreeInode& assign_inode(const InodeRow& row);

  // Returns the root for a directory without a name.
  InodeId parent_of(InodeId directory) const;

  InodeTable inodes;
  NameTable names;
  CachedBlocks blocks;
  // The inodes that the cluster has without a name.
  std::set<InodeId> nameless;
  // As of the follower's last complete response.
  VolumeState state;
};

}  // namespace quorate::volume
