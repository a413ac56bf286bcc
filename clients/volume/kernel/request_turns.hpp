// Lets one thread serve request after request. The kernel would wake libfuse's threads in rotation,
// each with cold caches. While a request takes long, the other threads serve too.
//
// Threads: libfuse's, which it must outlive.
#pragma once

#include <sys/types.h>

#include <memory>

#include "base/util/checked_mutex.hpp"
#include "base/util/waiting.hpp"
#include "clients/volume/kernel/request_poller.hpp"

namespace quorate::volume {

class RequestTurns {
 public:
  // As ::read(), once it is this thread's turn. The thread then counts as serving until its next
  // call, or its end.
  ssize_t read(int device, void* bytes, std::size_t size);

 private:
  // Calls a member when it ends. libfuse ends spare threads, and cancels all at last.
  template <void (RequestTurns::*End)()>
  struct Ending {
    void operator()(RequestTurns* turns) const { (turns->*End)(); }
  };

  // How long a request may keep the next one waiting.
  static constexpr std::chrono::milliseconds kPatience{1};

  void begin_reading(bool has_served) EXCLUDES(mutex_);
  void wait_for_turn() REQUIRES(mutex_);
  void end_reading() EXCLUDES(mutex_);
  void end_serving() EXCLUDES(mutex_);

  // Used by the thread whose turn it is.
  RequestPoller poller_;

  // Held by the one waiting thread that watches the time. It is locked before `mutex_`.
  Mutex watcher_;

  Mutex mutex_;
  ConditionVariable wakeup_;
  bool is_watcher_asleep_ GUARDED_BY(mutex_) = false;
  bool is_reading_ GUARDED_BY(mutex_) = false;
  std::size_t serving_ GUARDED_BY(mutex_) = 0;
  // When `serving_` last rose from 0.
  SteadyTime busy_since_ GUARDED_BY(mutex_);
};

}  // namespace quorate::volume
