#include "clients/volume/kernel/request_turns.hpp"

#include <pthread.h>
#include <unistd.h>

#include <utility>

namespace quorate::volume {

ssize_t RequestTurns::read(int device, void* bytes, std::size_t size) {
  thread_local std::unique_ptr<RequestTurns, Ending<&RequestTurns::end_serving>> serving;
  begin_reading(serving.release() != nullptr);
  serving.reset(this);
  const std::unique_ptr<RequestTurns, Ending<&RequestTurns::end_reading>> reading(this);
  poller_.poll(device);
  return ::read(device, bytes, size);
}

void RequestTurns::begin_reading(bool has_served) {
  const MutexLock lock(mutex_);
  if (has_served) --serving_;
  if (is_reading_ || !has_served) wait_for_turn();
  is_reading_ = true;
}

// It looks at intervals, since waking it for each request would cost what the turns save.
void RequestTurns::wait_for_turn() {
  int cancellation = 0;
  ::pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &cancellation);
  mutex_.unlock();
  const MutexLock watching(watcher_);
  mutex_.lock();
  while (true) {
    const SteadyTime due = busy_since_ + kPatience;
    if (SteadyTime::clock::now() < due) {
      wakeup_.wait_until(mutex_, due);
    } else if (is_reading_) {
      is_watcher_asleep_ = true;
      while (is_watcher_asleep_) wakeup_.wait(mutex_);
    } else {
      break;
    }
  }
  ::pthread_setcancelstate(cancellation, nullptr);
}

void RequestTurns::end_reading() {
  const MutexLock lock(mutex_);
  is_reading_ = false;
  if (serving_++ == 0) busy_since_ = SteadyTime::clock::now();
  if (std::exchange(is_watcher_asleep_, false)) wakeup_.notify_one();
}

void RequestTurns::end_serving() {
  const MutexLock lock(mutex_);
  --serving_;
}

}  // namespace quorate::volume
