// What the cluster knows of a volume besides its files. Every response has it.
#pragma once

#include <cstdint>

#include "protocol/pages/page_step.hpp"
#include "protocol/volumes/volume_rows.hpp"

namespace quorate::volume {

// For so many versions, a removal is remembered: 8 GiB of writes, or half a million deleted files.
// Only tests change it.
inline std::uint64_t& kept_versions() {
  static constinit std::uint64_t versions = 1ULL << 20;
  return versions;
}

struct VolumeState {
  // Changes when the database is restored, or continues in another cluster.
  std::uint64_t epoch = 0;
  // Each change takes the next version. So do a commit without changes, and a new owner.
  std::uint64_t version = 0;
  // Removals up to this version may be forgotten.
  std::uint64_t horizon = 0;
  // The highest that was ever stored.
  InodeId last_inode = kRootInode;
  // The inodes other than the root, and the sum of their sizes.
  std::uint64_t files = 0;
  std::uint64_t bytes = 0;
  // The limit of `bytes`, which the owner enforces; 0 for none.
  std::uint64_t max_bytes = 0;
  // Its mount is 0 if there is none.
  PageOwner owner = {};
  // The owner is asked to leave the volume to a standby. Each change of the owner clears it.
  bool is_move_requested = false;
  // The files are incomplete, so no command may run on them.
  bool is_importing = false;
};

}  // namespace quorate::volume
