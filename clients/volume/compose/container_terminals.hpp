// Finds the **terminals** of a running container: the processes of `docker exec`, whose output
// nothing holds. It asks the kernel, so it knows of each before that runs any code. A health check
// looks the same.
//
// Threads: any. No call waits for a process.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <filesystem>
#include <set>

#include "base/util/checked_mutex.hpp"
#include "base/util/waiting.hpp"

namespace quorate::volume {

class ContainerTerminals {
 public:
  enum class State : std::uint8_t { none, open, ended };

  // `init` is the container's first process. The object knows only this run of the container.
  ContainerTerminals(std::filesystem::path cgroup, pid_t init)
      : cgroup_(std::move(cgroup)), init_(init) {}

  pid_t init() const { return init_; }
  State look() EXCLUDES(mutex_);
  // Whether one was open 1 ms ago or later. A new one needs several to start its program.
  bool has_any_lately() EXCLUDES(mutex_);
  // Whether the thread is of the first process, or of one that descends from that.
  bool is_of_service(pid_t thread) const;

 private:
  const std::filesystem::path cgroup_;
  const pid_t init_;
  std::atomic<SteadyTime> has_none_until_{};
  Mutex mutex_;
  // Those whose parents are in the container. They are forgotten before their ids can come again.
  std::set<pid_t> children_ GUARDED_BY(mutex_);
  SteadyTime forget_at_ GUARDED_BY(mutex_);
};

}  // namespace quorate::volume
