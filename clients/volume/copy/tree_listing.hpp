// Lists a directory of a VolumeTree, for callers that use the tree between its names.
#pragma once

#include <vector>

#include "clients/volume/tree/volume_tree.hpp"

namespace quorate::volume {

// Leaves out "." and "..".
inline OrErrno<std::vector<NameRow>> children_in(VolumeTree& tree, InodeId directory) {
  std::vector<NameRow> rows;
  const OrErrno<void> listed = tree.list(directory, 0, [&](const ListedName& each) {
    if (each.name != "." && each.name != "..")
      rows.push_back({.directory = directory, .name = std::string(each.name), .inode = each.inode});
    return true;
  });
  if (!listed) return std::unexpected(listed.error());
  return rows;
}

}  // namespace quorate::volume
