// A mutex for many readers or one writer, which clang checks like that of checked_mutex.hpp.
#pragma once

#include <shared_mutex>

#include "base/util/checked_mutex.hpp"

namespace quorate {

class QUORATE_LOCK_ATTRIBUTE(capability("mutex")) SharedMutex {
  friend class ReaderLock;
  friend class WriterLock;

  std::shared_mutex plain_;
};

class QUORATE_LOCK_ATTRIBUTE(scoped_lockable) ReaderLock {
 public:
  explicit ReaderLock(SharedMutex& mutex) QUORATE_LOCK_ATTRIBUTE(acquire_shared_capability(mutex))
      : lock_(mutex.plain_) {}
  ~ReaderLock() QUORATE_LOCK_ATTRIBUTE(release_capability()) = default;

 private:
  std::shared_lock<std::shared_mutex> lock_;
};

class QUORATE_LOCK_ATTRIBUTE(scoped_lockable) WriterLock {
 public:
  explicit WriterLock(SharedMutex& mutex) QUORATE_LOCK_ATTRIBUTE(acquire_capability(mutex))
      : lock_(mutex.plain_) {}
  ~WriterLock() QUORATE_LOCK_ATTRIBUTE(release_capability()) = default;

 private:
  std::unique_lock<std::shared_mutex> lock_;
};

}  // namespace quorate
