// Mounts FuseFiles on a directory, and serves them on threads of their own until the process ends.
// If it is killed, a watcher unmounts the directory.
#pragma once

#include <atomic>
#include <filesystem>
#include <string>

#include "clients/mount/fuse_files.hpp"

namespace quorate::mount {

class FuseMount {
 public:
  // Creates the directory, or frees it of a dead mount of ours, and returns its absolute path.
  // Error: FUSE is not available, or the directory is not empty.
  static Result<std::filesystem::path> prepare(const std::filesystem::path& directory);

  // The files must live as long as the process.
  Result<void> start(FuseFiles& files);
  // Whether somebody else has unmounted it.
  bool has_ended() const { return has_ended_; }
  // Does nothing if another file system covers or has replaced it. Files that are still open fail
  // once the process has ended.
  void unmount();

 private:
  // Empty until it is mounted.
  std::string directory_;
  int kernel_id_ = 0;
  std::atomic<bool> has_ended_ = false;
};

}  // namespace quorate::mount
