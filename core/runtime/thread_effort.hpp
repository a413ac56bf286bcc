// Tells what another thread of this process has done, without its help.
//
// Threads: any. Nothing here touches a disk.
#pragma once

#include <sys/types.h>

#include <cstdint>

namespace quorate {

// Since the thread began. Each is 0 if the system does not tell, or the thread has ended.
struct ThreadEffort {
  std::int64_t cpu_us = 0;
  // What it has written to anything, and read from a disk.
  std::uint64_t bytes = 0;
};

class ThreadHandle {
 public:
  // Only a thread's first call makes a system call.
  static ThreadHandle current();

  ThreadEffort effort() const;

 private:
  pid_t id_ = 0;
  clockid_t clock_ = 0;
};

}  // namespace quorate
