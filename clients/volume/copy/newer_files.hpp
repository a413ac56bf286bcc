// Keeps a former owner's files from being overwritten by a cluster that has gone back in time.
#pragma once

#include <atomic>
#include <filesystem>

#include "clients/volume/copy/owner_note.hpp"

namespace quorate::volume {

struct NewerFiles {
  // A new directory in the cache.
  std::filesystem::path directory;
  // Otherwise, the files have the numbers of their inodes.
  bool has_names = false;
};

// Saves them as an export would. If the note lacks the names, it moves the cache's files instead.
// Blocks. After an error or a kill, it can be repeated. Errors: io_error, disk_full.
Result<NewerFiles> set_aside_newer_files(const OwnerNote& note,
                                         const std::atomic<bool>& is_cancelled);

}  // namespace quorate::volume
