// A mutex, its scoped locks and a condition variable whose use clang checks with -Wthread-safety:
// https://clang.llvm.org/docs/ThreadSafetyAnalysis.html
// They only wrap the standard's types, and other compilers see no annotations.
//
// The analysis skips constructors and destructors, and assumes that a lambda holds no lock.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>

#ifdef __clang__
#define QUORATE_LOCK_ATTRIBUTE(attribute) __attribute__((attribute))
#else
#define QUORATE_LOCK_ATTRIBUTE(attribute)
#endif

// A member may only be used while the mutex is held.
#define GUARDED_BY(mutex) QUORATE_LOCK_ATTRIBUTE(guarded_by(mutex))
// The caller holds the mutex, before and after the call.
#define REQUIRES(mutex) QUORATE_LOCK_ATTRIBUTE(requires_capability(mutex))
// The function locks the mutex, so the caller must not hold it.
#define EXCLUDES(mutex) QUORATE_LOCK_ATTRIBUTE(locks_excluded(mutex))

namespace quorate {

class QUORATE_LOCK_ATTRIBUTE(capability("mutex")) Mutex {
 public:
  void lock() QUORATE_LOCK_ATTRIBUTE(acquire_capability()) { plain_.lock(); }
  void unlock() QUORATE_LOCK_ATTRIBUTE(release_capability()) { plain_.unlock(); }

 private:
  friend class ConditionVariable;
  friend class MutexLock;

  std::mutex plain_;
};

// Holds the mutex until unlock(), or else until the end of the scope.
class QUORATE_LOCK_ATTRIBUTE(scoped_lockable) MutexLock {
 public:
  explicit MutexLock(Mutex& mutex) QUORATE_LOCK_ATTRIBUTE(acquire_capability(mutex))
      : lock_(mutex.plain_) {}
  MutexLock(const MutexLock&) = delete;
  MutexLock& operator=(const MutexLock&) = delete;
  ~MutexLock() QUORATE_LOCK_ATTRIBUTE(release_capability()) = default;

  void unlock() QUORATE_LOCK_ATTRIBUTE(release_capability()) { lock_.unlock(); }

 private:
  std::unique_lock<std::mutex> lock_;
};

// Unlocks a mutex that is held, and locks it again at the end of the scope.
class QUORATE_LOCK_ATTRIBUTE(scoped_lockable) MutexUnlock {
 public:
  explicit MutexUnlock(Mutex& mutex) QUORATE_LOCK_ATTRIBUTE(release_capability(mutex))
      : mutex_(mutex) {
    mutex_.unlock();
  }
  MutexUnlock(const MutexUnlock&) = delete;
  MutexUnlock& operator=(const MutexUnlock&) = delete;
  // For the analysis, a scoped lock is "released" when it undoes its constructor.
  ~MutexUnlock() QUORATE_LOCK_ATTRIBUTE(release_capability()) { mutex_.lock(); }

 private:
  Mutex& mutex_;
};

// A wait can end without a reason, so call it in a loop. It takes no predicate, since that would be
// a lambda.
class ConditionVariable {
 public:
  void notify_one() { plain_.notify_one(); }
  void notify_all() { plain_.notify_all(); }

  void wait(Mutex& mutex) REQUIRES(mutex) {
    Borrowed borrowed(mutex.plain_);
    plain_.wait(borrowed.lock);
  }

  // Returns false if the deadline has passed.
  bool wait_until(Mutex& mutex, std::chrono::steady_clock::time_point deadline) REQUIRES(mutex) {
    Borrowed borrowed(mutex.plain_);
    return plain_.wait_until(borrowed.lock, deadline) == std::cv_status::no_timeout;
  }

 private:
  // Leaves the mutex locked, also if the thread is cancelled while it waits.
  struct Borrowed {
    explicit Borrowed(std::mutex& held) : lock(held, std::adopt_lock) {}
    ~Borrowed() { lock.release(); }

    std::unique_lock<std::mutex> lock;
  };

  std::condition_variable plain_;
};

}  // namespace quorate
