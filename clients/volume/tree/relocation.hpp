// The work of one link or rename that crosses the border of a local path. It may need any number of
// commits, so each method keeps its progress when it runs out of room, and is called again.
//
// A file that leaves a local path is staged: it is sent without a name. The files of a directory
// are staged and named one by one where they are, so that its own rename shows them all at once.
//
// Used under the tree's lock.
#pragma once

#include <map>
#include <vector>

#include "clients/volume/tree/local_names.hpp"

namespace quorate::volume {

class Relocation {
 public:
  Relocation(OwnedTree& tree, LocalNames& local) : tree_(tree), local_(local) {}

  // After these two succeed, the inode may get the name before the lock is released.
  OrObstacle<void> prepare_link(TreeInode& inode, const FileName& to);
  OrObstacle<void> prepare_move(const TreeName& from, const FileName& to);
  // Stops replicating what is now local. It must follow, also after a refusal.
  OrObstacle<void> finish();
  bool has_begun() const { return !staged_.empty() || !directories_.empty(); }

 private:
  struct Cursor {
    InodeId directory = 0;
    std::uint64_t position = NameTable::kEndPosition;
  };

  OrObstacle<void> stage(TreeInode& inode);
  void unstage(InodeId id);
  // Gives each name below the cursors the locality of its path.
  OrObstacle<void> walk();
  OrObstacle<void> align(TreeName name);

  OwnedTree& tree_;
  LocalNames& local_;
  // With the first block that is not noted yet.
  std::map<InodeId, std::uint32_t> staged_;
  std::vector<InodeId> directories_;
  std::vector<Cursor> cursors_;
  bool is_finishing_ = false;
};

}  // namespace quorate::volume
