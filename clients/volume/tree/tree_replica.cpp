#include "clients/volume/tree/tree_replica.hpp"

#include <sys/stat.h>

namespace quorate::volume {

void TreeReplica::add_name(TreeName name) {
  TreeInode& inode = inodes.find_or_add(name.inode);
  TreeInode& directory = inodes.find_or_add(name.directory);
  ++inode.names;
  if (name.locality == Locality::replicated) ++inode.replicated_names;
  if (S_ISDIR(inode.mode)) ++directory.subdirectories;
  names.add(std::move(name));
}

void TreeReplica::erase_name(const TreeName& name) {
  TreeInode& inode = inodes.at(name.inode);
  --inode.names;
  if (name.locality == Locality::replicated) --inode.replicated_names;
  if (S_ISDIR(inode.mode)) --inodes.at(name.directory).subdirectories;
  names.erase(name);
}

TreeInode& TreeReplica::assign_inode(const InodeRow& row) {
  const bool was_directory = S_ISDIR(inodes.find_or_add(row.id).mode);
  if (was_directory != S_ISDIR(row.mode)) {
    for (const TreeName* name = names.newest_of(row.id); name != nullptr;
         name = names.newest_of(row.id, name->position)) {
      std::uint32_t& count = inodes.at(name->directory).subdirectories;
      count = was_directory ? count - 1 : count + 1;
    }
  }
  return inodes.assign(row);
}

InodeId TreeReplica::parent_of(InodeId directory) const {
  const TreeName* const name = names.newest_of(directory);
  return name == nullptr ? kRootInode : name->directory;
}

}  // namespace quorate::volume
