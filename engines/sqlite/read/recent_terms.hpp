// The terms of a database's latest entries, for readers of a plain database, whose header has only
// the index.
//
// Threads: the engine's notes them, and any may ask.
#pragma once

#include <cstddef>
#include <cstdint>
#include <mutex>
#include <vector>

#include "core/cluster/position.hpp"

namespace quorate {

class RecentTerms {
 public:
  // Must be called before readers can see the entry. Takes no lock while the term stays the same.
  void note(Position position) {
    if (!starts_.empty() && starts_.back().term == position.term &&
        starts_.back().index <= position.index)
      return;
    const std::lock_guard lock(mutex_);
    std::erase_if(starts_, [&](const Position& start) { return start.index >= position.index; });
    if (starts_.size() == kMostTerms) starts_.erase(starts_.begin());
    starts_.push_back(position);
  }

  // Returns 0 for an entry before those that were noted.
  std::uint64_t term_of(std::uint64_t index) const {
    const std::lock_guard lock(mutex_);
    std::uint64_t term = 0;
    for (const Position& start : starts_) {
      if (start.index <= index) term = start.term;
    }
    return term;
  }

 private:
  // A reader asks right after it has begun its transaction.
  static constexpr std::size_t kMostTerms = 16;

  mutable std::mutex mutex_;
  // Ascending. Changed only under the mutex.
  std::vector<Position> starts_;
};

}  // namespace quorate
