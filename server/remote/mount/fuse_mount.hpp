// Mounts FuseFiles on a directory, and serves them on threads of their own until the process ends.
// If it is killed, fusermount3 unmounts the directory.
#pragma once

#include <atomic>
#include <filesystem>

#include "server/remote/mount/fuse_files.hpp"

struct fuse_session;  // NOLINT(readability-identifier-naming)

namespace quorate::mount {

class FuseMount {
 public:
  // Creates the directory, or frees it of a dead mount, and returns its absolute path. Error: FUSE
  // is not available, or the directory is not empty.
  static Result<std::filesystem::path> prepare(const std::filesystem::path& directory);

  // The files must live as long as the process.
  Result<void> start(FuseFiles& files);
  // Whether somebody else has unmounted it.
  bool has_ended() const { return has_ended_; }
  // Files that are still open fail once the process has ended.
  void unmount();

 private:
  fuse_session* session_ = nullptr;
  std::atomic<bool> has_ended_ = false;
};

}  // namespace quorate::mount
