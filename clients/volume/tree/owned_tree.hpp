// An owner's replica, with the steps that operations are made of. Each step notes what the cluster
// must hear of it. None checks for room: an operation does that once, before its first change.
//
// Threads: one at a time.
#pragma once

#include <memory>

#include "clients/volume/tree/tree_calls.hpp"
#include "clients/volume/tree/tree_replica.hpp"
#include "clients/volume/tree/unsent_changes.hpp"

namespace quorate::volume {

class OwnedTree {
 public:
  OwnedTree(std::unique_ptr<TreeReplica> replica, TreeOptions options);

  TreeReplica& replica() { return *replica_; }
  InodeTable& inodes() { return replica_->inodes; }
  const NameTable& names() const { return replica_->names; }
  CachedBlocks& blocks() { return replica_->blocks; }
  UnsentChanges& unsent() { return unsent_; }
  const TreeOptions& options() const { return options_; }

  // The sizes of the replicated files, and their limit or 0.
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t max_bytes() const { return max_bytes_; }
  void set_max_bytes(std::uint64_t max_bytes) { max_bytes_ = max_bytes; }
  bool can_grow_by(std::uint64_t bytes) const;
  std::uint64_t free_files() const;
  // See ChangeOutbox.
  void set_crowded(bool is_crowded) { is_crowded_ = is_crowded; }
  bool has_room_in(InodeId file, std::size_t spare_blocks = 0) const {
    return unsent_.has_room(spare_blocks) && !(is_crowded_ && unsent_.has_bulk_of(file));
  }

  // Gives the row an id and its times. The inode is local until replicate().
  TreeInode& add_inode(InodeRow row);
  // Sends its row and its later changes, but not the blocks that it has.
  void replicate(TreeInode& inode);
  // One of the next two must follow.
  void set_size(TreeInode& inode, std::uint64_t size);
  // Both set the change time, and the second also the modification time.
  void mark_changed(TreeInode& inode);
  void mark_modified(TreeInode& inode);
  // The same after a change of one of its names. A local name is not worth a commit.
  void mark_directory(InodeId id, Locality locality);

  // Replaces any such name in its position. The inode that loses a name must be settled later.
  void set_name(TreeName name);
  void remove_name(const TreeName& name);
  // After a loss of names or references, stops replicating the inode or frees it.
  void settle(InodeId id);

  // Removes a bounded number of the nameless inodes that earlier owners have left.
  void remove_leftovers();
  bool has_leftovers() const { return !replica_->nameless.empty(); }

 private:
  void note_inode(const TreeInode& inode);

  std::unique_ptr<TreeReplica> replica_;
  TreeOptions options_;
  UnsentChanges unsent_;
  InodeId last_inode_;
  std::uint64_t bytes_;
  std::uint64_t max_bytes_;
  bool is_crowded_ = false;
};

}  // namespace quorate::volume
