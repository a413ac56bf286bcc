// The readers of the past that wait for the next page, whichever reader of the database gets that
// request. Thread-safe.
#pragma once

#include <algorithm>
#include <cstddef>
#include <list>
#include <memory>
#include <mutex>
#include <utility>

#include "engines/sqlite/read/past_reader.hpp"

namespace quorate {

class IdlePasts {
 public:
  // Returns null if none shows this past.
  std::unique_ptr<PastReader> take(const AsOf& as_of) {
    drop_unwanted();
    const std::lock_guard lock(mutex_);
    const auto found =
        std::ranges::find_if(readers_, [&as_of](const auto& each) { return each->shows(as_of); });
    if (found == readers_.end()) return nullptr;
    std::unique_ptr<PastReader> reader = std::move(*found);
    readers_.erase(found);
    return reader;
  }

  void give_back(std::unique_ptr<PastReader> reader) {
    {
      const std::lock_guard lock(mutex_);
      readers_.push_back(std::move(reader));
    }
    drop_unwanted();
  }

  void drop_unwanted() {
    // Closing takes time, so it comes after the lock.
    std::list<std::unique_ptr<PastReader>> dropped;
    const std::lock_guard lock(mutex_);
    for (auto next = readers_.begin(); next != readers_.end();) {
      const auto each = next++;
      if (readers_.size() > kMostReaders || (*each)->is_obsolete())
        dropped.splice(dropped.end(), readers_, each);
    }
  }

 private:
  // Each has a connection and temporary tables.
  static constexpr std::size_t kMostReaders = 8;

  std::mutex mutex_;
  // Guarded by mutex_. The one that was used last is last.
  std::list<std::unique_ptr<PastReader>> readers_;
};

}  // namespace quorate
