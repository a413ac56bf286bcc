// Shows a volume's tree on a directory, until this process ends or executes another program.
//
// Closing the last descriptor of the device aborts the connection, which requires no root: held
// calls fail, and killed processes can end. The dead mount stays on the directory, and refuses even
// root. So no application can continue in the directory beneath it, where nothing is replicated.
//
// Threads: one at a time; any may call has_ended().
#pragma once

#include <filesystem>
#include <optional>

#include "clients/fuse/fuse_session.hpp"
#include "clients/volume/kernel/passed_files.hpp"

namespace quorate::volume {

class VolumeMount {
 public:
  // Creates the directory and returns its absolute path. A dead mount stays on it.
  // Error: FUSE is not available, or the directory is mounted already.
  static Result<std::filesystem::path> prepare(const std::filesystem::path& directory);

  // Replaces a dead mount. This object and `calls` must live as long as the process.
  Result<void> start(const std::filesystem::path& directory, VolumeCalls& calls,
                     PassedFiles::AskForBypass ask_for_bypass);
  // The descriptor of /dev/fuse. While any process has a copy, held calls stay held.
  int device() const { return session_.device(); }
  // See FuseSession::has_ended().
  bool has_ended() const { return session_.has_ended(); }
  // Has the kernel ask for the file's size and times at their next use. Does not wait.
  void expire_status(InodeId inode) const;
  // Uncovers the directory. Files that are open keep working.
  void unmount() { session_.unmount(); }

 private:
  std::optional<PassedFiles> passed_;
  fuse::FuseSession session_;
  fuse_session* kernel_ = nullptr;
};

}  // namespace quorate::volume
