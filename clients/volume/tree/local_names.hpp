// Decides which names stay on this host. Directories never do. Used under the tree's lock.
#pragma once

#include <map>

#include "clients/volume/tree/local_patterns.hpp"
#include "clients/volume/tree/owned_tree.hpp"

namespace quorate::volume {

class LocalNames {
 public:
  using Destinations = std::map<InodeId, TreePath>;

  explicit LocalNames(OwnedTree& tree) : tree_(tree), patterns_(tree.options().local_patterns) {}

  TreePath path_of(InodeId directory, std::string_view name, const Destinations& moved = {}) const;
  Locality locality_of(InodeId directory, std::string_view name, std::uint32_t mode) const;
  // The same for an inode that is being created or opened for writing, which may be SQLite's -shm.
  OrObstacle<Locality> locality_of_new(InodeId directory, std::string_view name,
                                       std::uint32_t mode) const;

  // If moving the directory can change the locality of names in it, returns true. Until
  // end_moves(), they are then local only if they are so at both paths.
  bool begin_move(const TreeName& from, const FileName& to);
  void end_moves() { destinations_.clear(); }
  bool is_moving() const { return !destinations_.empty(); }

 private:
  OwnedTree& tree_;
  LocalPatterns patterns_;
  Destinations destinations_;
};

}  // namespace quorate::volume
