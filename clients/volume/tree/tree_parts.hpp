// All that the tree's lock guards. Only a TreeGate has one, and lends it to operations.
#pragma once

#include <memory>

#include "clients/volume/tree/directories.hpp"
#include "clients/volume/tree/file_contents.hpp"
#include "clients/volume/tree/inode_status.hpp"

namespace quorate::volume {

struct TreeParts {
  TreeParts(std::unique_ptr<TreeReplica> replica, const TreeOptions& options)
      : tree(std::move(replica), options) {}

  InodeStatus status(TreeInode& inode) { return {tree, inode}; }
  FileContents contents(TreeInode& inode) { return {tree, inode}; }

  // Adds the references to an inode that was found, and returns its status.
  OrObstacle<struct stat> refer_to(const OrObstacle<TreeInode*>& inode, std::uint64_t references) {
    if (!inode) return blocked_by(inode);
    (*inode)->references += references;
    return status(**inode).get();
  }

  OwnedTree tree;
  LocalNames local{tree};
  Directories directories{tree, local};
};

}  // namespace quorate::volume
