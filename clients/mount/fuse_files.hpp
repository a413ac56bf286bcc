// Translates the kernel's FUSE requests into calls of a MountDirectory and its databases.
//
// Threads: those of libfuse.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <set>

#include "clients/mount/helper_pool.hpp"
#include "clients/mount/mount_directory.hpp"

struct fuse_session;

namespace quorate::mount {

// The user data of the session.
struct FuseFiles {
  const MountContext& context;
  MountDirectory& directory;
  const HelperPool& helpers;
  // Who may open the files besides the mount's own user. The first one is shown as their owner.
  std::set<uid_t> users;
  fuse_session* session = nullptr;
};

// Returns the inode of one file of the entry with this number.
std::uint64_t inode_of(std::uint64_t entry, Part part);

}  // namespace quorate::mount
