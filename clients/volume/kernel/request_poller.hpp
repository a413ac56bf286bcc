// Stays awake for a moment after each request. Waking a sleeping core takes longer than most
// requests do, above all in a virtual machine, and one commit of SQLite makes about ten in a row.
//
// Threads: one at a time.
#pragma once

#include <poll.h>
#include <sched.h>

#include <algorithm>
#include <chrono>

#include "base/util/waiting.hpp"

namespace quorate::volume {

class RequestPoller {
 public:
  // Returns once the device has a request, or kPollTime has passed. Other threads that are ready
  // get the core first.
  void poll(int device) {
    const SteadyTime began = SteadyTime::clock::now();
    if (began < paused_until_) return;
    pollfd wanted{.fd = device, .events = POLLIN, .revents = 0};
    SteadyTime now = began;
    for (; now < began + kPollTime && ::poll(&wanted, 1, 0) == 0; now = SteadyTime::clock::now())
      ::sched_yield();
    note_poll(began, now);
  }

  // A request interrupts another program only if this thread sleeps. So a poll that has lost the
  // core for a time slice starts a pause, which keeps such delays to a small share of the time.
  void note_poll(SteadyTime began, SteadyTime ended) {
    if (ended - began < kTimeSlice) return;
    paused_until_ =
        ended + std::min<SteadyTime::duration>(kPauseFactor * (ended - began), kMaxPause);
  }
  SteadyTime paused_until() const { return paused_until_; }

 private:
  static constexpr std::chrono::microseconds kPollTime{100};
  static constexpr std::chrono::milliseconds kTimeSlice{1};
  static constexpr int kPauseFactor = 20;
  static constexpr std::chrono::milliseconds kMaxPause{200};

  SteadyTime paused_until_;
};

}  // namespace quorate::volume
