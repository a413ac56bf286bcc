// The operations of VolumeTree on one inode's status and extended attributes, under the tree's
// lock.
#pragma once

#include <sys/stat.h>

#include "clients/volume/tree/owned_tree.hpp"

namespace quorate::volume {

// Returns how a user or group is stored, given the one that runs the volume.
constexpr std::uint32_t portable_owner(std::uint32_t number, std::uint32_t running) {
  return number == running ? kRunningUser : number;
}

class InodeStatus {
 public:
  static constexpr std::size_t kMaxAttributes = 1'024;

  InodeStatus(OwnedTree& tree, TreeInode& inode) : tree_(tree), inode_(inode) {}

  struct stat get() const;
  OrObstacle<struct stat> change(const StatusChange& wanted);

  OrObstacle<std::string> attribute(const std::string& name) const;
  std::string attribute_names() const;
  // nullopt removes it.
  OrObstacle<void> set_attribute(const std::string& name, std::optional<std::string_view> value,
                                 int flags);

 private:
  bool has_room() const { return !inode_.is_replicated || tree_.unsent().has_room(); }

  OwnedTree& tree_;
  TreeInode& inode_;
};

}  // namespace quorate::volume
