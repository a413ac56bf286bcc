// Writes a volume's tree as ordinary files. No row can lead outside: each name is created
// exclusively, through the descriptor of a directory that is still private, and no link is
// followed. No file becomes setuid or setgid, or gets capabilities.
#pragma once

#include <atomic>

#include "base/files/file.hpp"
#include "clients/volume/copy/copy_progress.hpp"
#include "clients/volume/copy/path_choice.hpp"
#include "clients/volume/tree/volume_tree.hpp"

namespace quorate::volume {

struct SavingTarget {
  const File& directory;
  // An empty directory on the same file system. It gets a link to each file with several names.
  const File& links;
  const PathChoice& paths;
  CopyProgress& progress;
  const std::atomic<bool>& is_cancelled;
  // Each saved file is removed from the tree.
  bool frees_space = true;
};

// Saves the chosen paths.
Result<void> save_tree(VolumeTree& tree, const SavingTarget& target);

// Gives a file or a directory the inode's attributes, owner, mode and times. Only root sets owners.
OrErrno<void> save_status(VolumeTree& tree, const struct stat& status, const File& file);

}  // namespace quorate::volume
