// Keeps the speed of the machine, its load and a sanitizer out of tests with several threads.
#pragma once

#include <chrono>
#include <thread>

namespace quorate::testing {

// While this exists, steady_clock advances only when all threads of the process sleep, and never
// faster than the real time. It steps by 4 to 10 ms. Computing, waiting for a core and waiting for
// the disk take no time, so a time limit is reached only if nothing else can happen.
//
// Condition variables and Asio's timers follow this clock. The timed waits of std::future do not,
// and a thread that spins stops it. Only one may exist at a time. When it ends, the clock jumps
// forward to the real time.
class IdleClock {
 public:
  IdleClock();
  ~IdleClock();
  IdleClock(const IdleClock&) = delete;
  IdleClock& operator=(const IdleClock&) = delete;

  // Returns when the other threads have done all that is due within this time.
  static void let_pass(std::chrono::milliseconds time);

 private:
  std::jthread ticker_;
};

}  // namespace quorate::testing
