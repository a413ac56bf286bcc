// Lets one thread serve request after request. The kernel would wake libfuse's threads in rotation,
// each with cold caches. While a request takes long, the other threads serve too.
//
// Threads: libfuse's, which it must outlive.
#pragma once

#include <sys/types.h>

#include <condition_variable>
#include <memory>
#include <mutex>

#include "clients/volume/kernel/request_poller.hpp"
#include "core/util/waiting.hpp"

namespace quorate::volume {

class RequestTurns {
 public:
  // As ::read(), once it is this thread's turn. The thread then counts as serving until its next
  // call, or its end.
  ssize_t read(int device, void* bytes, std::size_t size);

 private:
  using Lock = std::unique_lock<std::mutex>;
  // Calls a member when it ends. libfuse ends spare threads, and cancels all at last.
  template <void (RequestTurns::*End)()>
  struct Ending {
    void operator()(RequestTurns* turns) const { (turns->*End)(); }
  };

  // How long a request may keep the next one waiting.
  static constexpr std::chrono::milliseconds kPatience{1};

  void begin_reading(bool has_served);
  void wait_for_turn(Lock& lock);
  void end_reading();
  void end_serving();

  // Used by the thread whose turn it is.
  RequestPoller poller_;

  // Held by the one waiting thread that watches the time.
  std::mutex watcher_;

  // Guards all below.
  std::mutex mutex_;
  std::condition_variable wakeup_;
  bool is_watcher_asleep_ = false;
  bool is_reading_ = false;
  std::size_t serving_ = 0;
  // When `serving_` last rose from 0.
  SteadyTime busy_since_;
};

}  // namespace quorate::volume
