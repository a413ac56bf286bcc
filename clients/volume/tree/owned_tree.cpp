#include "clients/volume/tree/owned_tree.hpp"

#include <sys/stat.h>

#include <algorithm>

#include "base/util/unix_time.hpp"
#include "protocol/volumes/volume_rules.hpp"

namespace quorate::volume {
namespace {

constexpr int kMaxLeftoversPerCommit = 256;

}  // namespace

OwnedTree::OwnedTree(std::unique_ptr<TreeReplica> replica, TreeOptions options)
    : replica_(std::move(replica)),
      options_(std::move(options)),
      last_inode_(replica_->state.last_inode),
      bytes_(replica_->state.bytes),
      max_bytes_(replica_->state.max_bytes) {
  for (const InodeId id : replica_->nameless) set_size(inodes().at(id), 0);
}

bool OwnedTree::can_grow_by(std::uint64_t bytes) const {
  return bytes == 0 || max_bytes_ == 0 || bytes_ + bytes <= max_bytes_ ||
         !obeys(VolumeRule::check_size_limit);
}

std::uint64_t OwnedTree::free_files() const {
  const std::uint64_t used = std::max(replica_->inodes.size() - 1, names().size());
  return options_.max_files - std::min(used, options_.max_files);
}

TreeInode& OwnedTree::add_inode(InodeRow row) {
  row.id = ++last_inode_;
  row.accessed_ns = row.modified_ns = row.changed_ns = unix_ns();
  return inodes().assign(row);
}

void OwnedTree::replicate(TreeInode& inode) {
  inode.is_replicated = true;
  bytes_ += inode.size;
  note_inode(inode);
}

void OwnedTree::set_size(TreeInode& inode, std::uint64_t size) {
  if (inode.is_replicated) bytes_ = bytes_ - std::min(bytes_, inode.size) + size;
  inode.size = size;
}

void OwnedTree::mark_changed(TreeInode& inode) {
  inode.changed_ns = unix_ns();
  note_inode(inode);
}

void OwnedTree::mark_modified(TreeInode& inode) {
  inode.modified_ns = inode.changed_ns = unix_ns();
  note_inode(inode);
}

void OwnedTree::mark_directory(InodeId id, Locality locality) {
  TreeInode& directory = inodes().at(id);
  directory.modified_ns = directory.changed_ns = unix_ns();
  if (locality == Locality::replicated) note_inode(directory);
}

void OwnedTree::note_inode(const TreeInode& inode) {
  if (inode.is_replicated) unsent_.note(inodes().row_of(inode));
}

void OwnedTree::set_name(TreeName name) {
  if (const TreeName* const replaced = names().find(name.directory, name.name)) {
    name.position = replaced->position;
    remove_name(*replaced);
  }
  if (name.locality == Locality::replicated)
    unsent_.note(NameRow{name.directory, name.name, name.inode});
  replica_->add_name(std::move(name));
}

void OwnedTree::remove_name(const TreeName& name) {
  if (name.locality == Locality::replicated) unsent_.note(NameRow{name.directory, name.name, 0});
  replica_->erase_name(name);
}

void OwnedTree::settle(InodeId id) {
  TreeInode& inode = inodes().at(id);
  if (id == kRootInode || inode.replicated_names > 0 || inode.stagings > 0) return;
  if (std::exchange(inode.is_replicated, false)) {
    bytes_ -= std::min(bytes_, inode.size);
    // A local file may return within this batch, and its row then replaces the removal.
    if (inode.names > 0) unsent_.note(CutRow{.inode = id});
    unsent_.note(InodeRow{.id = id});
  }
  if (inode.names > 0 || inode.references > 0) return;
  if (S_ISREG(inode.mode)) blocks().remove(id);
  inodes().erase(id);
}

void OwnedTree::remove_leftovers() {
  for (int count = 0; count < kMaxLeftoversPerCommit && has_leftovers(); ++count)
    settle(replica_->nameless.extract(replica_->nameless.begin()).value());
}

}  // namespace quorate::volume
