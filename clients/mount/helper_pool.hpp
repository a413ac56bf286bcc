// Starts a mount's helpers when they are needed, and gives them jobs. They end with the mount.
//
// Threads: any.
#pragma once

#include <sys/types.h>

#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <set>
#include <vector>

#include "base/util/error.hpp"
#include "clients/mount/helper_job.hpp"

namespace quorate::mount {

class HelperPool {
 public:
  // Blocks until a helper has done the job. One that has died or stalled is replaced. Error:
  // io_error.
  Result<void> run(const HelperJob& job, std::uint64_t bytes);
  bool is_helper(pid_t process) const;

 private:
  struct Helper {
    pid_t process = 0;
    int socket = -1;
  };

  Result<Helper> take();
  void end(const Helper& helper);

  // Guards everything below.
  mutable std::mutex mutex_;
  std::condition_variable is_free_;
  std::set<pid_t> processes_;
  std::vector<Helper> idle_;
};

}  // namespace quorate::mount
