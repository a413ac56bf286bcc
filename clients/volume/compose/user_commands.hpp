// Sees the user's own `docker compose` as it opens a definition in the volume, also from a
// manager's container. So the host can create the named volumes first, keeps out of the way of an
// `up`, and learns of a `stop` that finds nothing running.
//
// Threads: any.
#pragma once

#include <sys/types.h>

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/util/checked_mutex.hpp"
#include "base/util/waiting.hpp"
#include "clients/volume/tree/volume_tree.hpp"

namespace quorate::volume {

struct UserCommand {
  enum class Kind : std::uint8_t { starts, stops, creates };

  // Returns nullopt unless it may change containers. The first word is the program.
  static std::optional<UserCommand> parse(const std::vector<std::string>& words);

  Kind kind = Kind::starts;
  // Those after the verb. Some may name services.
  std::set<std::string> arguments = {};
};

struct UserActivity {
  bool is_starting = false;
  bool is_stopping = false;
  // In the order in which they began.
  std::vector<UserCommand> ended = {};
};

class UserCommands {
 public:
  // Notes the thread's command, if the file is its first definition. Returns the project's path if
  // that command may create Docker volumes. It is cheap for any other file.
  std::optional<std::string> note_reader(VolumeTree& tree, InodeId inode, pid_t thread)
      EXCLUDES(mutex_);
  // Returns each ended command once.
  UserActivity take_activity(const std::string& path) EXCLUDES(mutex_);
  // Drops the ended commands that have led to no project.
  void forget_unclaimed() EXCLUDES(mutex_);

 private:
  struct Call {
    pid_t process = 0;
    std::string path;
    UserCommand command;
    std::optional<SteadyTime> ended_at = {};
  };

  Mutex mutex_;
  std::vector<Call> calls_ GUARDED_BY(mutex_);
};

}  // namespace quorate::volume
