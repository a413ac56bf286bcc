#include "core/runtime/thread_effort.hpp"

#include <pthread.h>
#include <unistd.h>

#include <ctime>
#include <fstream>
#include <string>

namespace quorate {

ThreadHandle ThreadHandle::current() {
  static thread_local constinit ThreadHandle own;
  if (own.id_ == 0 && ::pthread_getcpuclockid(::pthread_self(), &own.clock_) == 0)
    own.id_ = ::gettid();
  return own;
}

ThreadEffort ThreadHandle::effort() const {
  ThreadEffort effort;
  timespec used{};
  if (id_ == 0 || ::clock_gettime(clock_, &used) != 0) return effort;
  effort.cpu_us = used.tv_sec * 1'000'000 + used.tv_nsec / 1'000;
  std::ifstream counters("/proc/self/task/" + std::to_string(id_) + "/io");
  std::string name;
  for (std::uint64_t count = 0; counters >> name >> count;) {
    if (name == "wchar:" || name == "read_bytes:") effort.bytes += count;
  }
  return effort;
}

}  // namespace quorate
