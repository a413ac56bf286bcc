// Mounts a FUSE file system on a directory, and serves it on threads of its own until the process
// ends.
//
// Threads: one at a time; any may call has_ended().
#pragma once

#include <sys/types.h>

#include <atomic>
#include <filesystem>
#include <string>

#include "base/util/error.hpp"

// NOLINTBEGIN(readability-identifier-naming): libfuse has named them.
struct fuse_lowlevel_ops;
struct fuse_session;
// NOLINTEND(readability-identifier-naming)

namespace quorate::fuse {

struct SessionOptions {
  // Absolute.
  std::filesystem::path directory;
  bool allows_others = false;
  // The kernel checks the modes and owners of files.
  bool checks_permissions = false;
  // If this process is killed, a watcher unmounts the directory.
  bool unmounts_when_killed = false;
};

class FuseSession {
 public:
  // This object and `user_data` must live as long as the process. Requests wait until serve().
  Result<fuse_session*> mount(const SessionOptions& options, const fuse_lowlevel_ops& operations,
                              void* user_data);
  void serve();

  // Empty until it is mounted.
  const std::filesystem::path& directory() const { return directory_; }
  // The descriptor of /dev/fuse, or -1 until it is mounted.
  int device() const;
  // Whether its directory's path has stopped leading to it: it was unmounted, even lazily, another
  // file system covers it, or a parent was moved. Open files may still work, but new ones go
  // elsewhere. Once it is true, it stays so.
  bool has_ended() const;
  // Does nothing if another file system covers or has replaced it. Files that are still open fail
  // once the process has ended.
  void unmount();

 private:
  fuse_session* session_ = nullptr;
  std::filesystem::path directory_;
  int kernel_id_ = 0;
  // 0 until it is served.
  std::atomic<dev_t> file_system_ = 0;
  std::atomic<bool> has_ended_ = false;
  mutable std::atomic<bool> is_displaced_ = false;
};

}  // namespace quorate::fuse
