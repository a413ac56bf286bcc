// The clock of leases. Unlike the steady clock, it also counts while the machine is suspended.
#pragma once

#include <chrono>
#include <ctime>

namespace quorate::child {

inline std::chrono::milliseconds since_boot() {
  timespec time{};
  ::clock_gettime(CLOCK_BOOTTIME, &time);
  return std::chrono::floor<std::chrono::milliseconds>(std::chrono::seconds(time.tv_sec) +
                                                       std::chrono::nanoseconds(time.tv_nsec));
}

}  // namespace quorate::child
