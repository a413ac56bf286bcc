// Runs the command of a mount, in a process group of its own. A watcher ends that group when the
// mount ends, even by SIGKILL.
//
// Threads: the main thread.
#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "core/util/error.hpp"

namespace quorate::mount {

class ChildCommand {
 public:
  // The command gets the environment with which this process began, and this limit of open files.
  Result<void> start(std::vector<std::string> words, const rlimit& open_files);
  bool is_started() const { return process_ != 0; }

  // The watcher ends the group unless this is called again in time. So it does if the mount is
  // paused.
  void allow_for(std::chrono::milliseconds time) const;
  void pass_on(int signal) const;
  // Returns its exit code as a shell would, once it has ended.
  std::optional<int> exit_code();
  // Kills all that is left of its group. Does not wait.
  void kill();

 private:
  pid_t process_ = 0;
  // The socket to the watcher.
  int watched_ = -1;
  bool has_terminal_ = false;
};

}  // namespace quorate::mount
