// The operations of VolumeTree on names, under the tree's lock.
#pragma once

#include "clients/volume/tree/relocation.hpp"

namespace quorate::volume {

class Directories {
 public:
  Directories(OwnedTree& tree, LocalNames& local) : tree_(tree), local_(local) {}

  OrObstacle<TreeInode*> find(InodeId directory, std::string_view name);
  OrObstacle<void> list(const TreeInode& directory, std::uint64_t offset, const NameVisitor& visit);

  OrObstacle<TreeInode*> create(const FileName& name, const NewInode& wanted);
  OrObstacle<void> link(TreeInode& inode, const FileName& name, Relocation& relocation);
  OrObstacle<void> remove(const FileName& name, bool is_directory);
  OrObstacle<void> rename(const FileName& from, const FileName& to, unsigned flags,
                          Relocation& relocation);
  // Replicates a -shm whose database is gone, or has left WAL mode.
  OrObstacle<void> review_locality(TreeInode& inode, Relocation& relocation);

 private:
  // Returns null for a valid name that is free.
  OrObstacle<TreeInode*> occupant(InodeId directory, std::string_view name);
  OrObstacle<void> check_new(const FileName& name);
  OrObstacle<void> check_removal(const TreeInode& inode, bool is_directory) const;
  bool is_within(InodeId directory, const TreeInode& ancestor) const;
  void give_name(TreeInode& inode, const FileName& name);
  void take_name(const FileName& name);

  OwnedTree& tree_;
  LocalNames& local_;
};

}  // namespace quorate::volume
