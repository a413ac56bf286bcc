// Runs a command that must outlive neither a lease nor this process, the lease's holder. The same
// goes for all its descendants; a keeper process sees to that (command_keeper.hpp). Signals and job
// control reach the command as if it ran in this process's place.
//
// Threads: the main thread. A process runs one such command at a time.
#pragma once

#include <sys/resource.h>
#include <sys/types.h>

#include <chrono>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/util/error.hpp"
#include "clients/child/signal_relay.hpp"
#include "clients/child/stop_policy.hpp"

namespace quorate::child {

struct CommandOptions {
  // Not empty.
  std::vector<std::string> words;
  rlimit open_files = {};
  // Empty if there is no lease.
  std::function<std::chrono::milliseconds()> lease_left = {};
  // The end of the lease does not kill the command, but freezes it until a renewal.
  bool freezes = false;
  // It requires a lease.
  StopPolicy stop = {};
  // The keeper holds it open until it has killed all. So if this process dies, no request that it
  // was holding returns to a living process.
  int fuse_device = -1;
  // Empty to inherit the working directory.
  std::string directory = {};
};

// Raises this process's limit as far as it may, and returns the former one.
rlimit raise_open_files();

class LeasedCommand {
 public:
  explicit LeasedCommand(SignalRelay& signals) : signals_(signals) {}
  LeasedCommand(const LeasedCommand&) = delete;
  LeasedCommand& operator=(const LeasedCommand&) = delete;

  // The command gets the environment with which this process began, without its login.
  Result<void> start(CommandOptions options);
  bool is_started() const { return keeper_ != 0; }

  // Passes the lease's renewals on, so call it many times per lease. Blocks while job control has
  // stopped the command. Returns the exit code as a shell would, or nullopt if the command has not
  // ended. Errors: it cannot be run, the lease has ended, or the keeper was killed.
  Result<std::optional<int>> poll();
  // After poll() has returned an exit code: how many descendants were still running then.
  std::size_t leftovers() const { return leftovers_; }
  // Sends the signal of its StopPolicy to the command alone.
  void terminate() const;
  // Sends SIGKILL to the command and all its descendants. Does not wait.
  void kill();
  // After kill(): waits until they are gone, and have thus released their ports and locks.
  void wait(std::chrono::milliseconds limit);
  // After kill(): whether that wait would return at once.
  bool is_gone() const;
  // See reap_other_children().
  void reap_others() const;

 private:
  void renew() const;
  std::unexpected<Error> cannot_run(int error) const;

  SignalRelay& signals_;
  CommandOptions options_;
  pid_t keeper_ = 0;
  int socket_ = -1;
  std::size_t leftovers_ = 0;
  // Our descendants from before the command.
  std::set<pid_t> unrelated_;
};

}  // namespace quorate::child
