// Lends the sessions of a database that replicates itself, and keeps the furthest position that
// any of them has seen.
//
// Thread-safe. Borrowing may open a session, which blocks.
#pragma once

#include <atomic>
#include <deque>
#include <memory>
#include <utility>

#include "base/util/checked_mutex.hpp"
#include "core/coordinator/shared_options.hpp"

namespace quorate {

class SessionPool {
 public:
  // `options` must outlive it. `first` becomes the session that is never lent.
  SessionPool(const SharedOptions& options, std::unique_ptr<StorageEngine> first);

  Result<std::unique_ptr<StorageEngine>> borrow_session();
  void give_back(std::unique_ptr<StorageEngine> session);
  Result<std::unique_ptr<Reader>> borrow_reader();
  void give_back(std::unique_ptr<Reader> reader);
  // Closes those that nobody has used for a while.
  void close_idle();

  // For streams, which open connections of their own, and for looking at the servers.
  StorageEngine& own_session() const { return *own_; }

  void note(Position position);
  std::uint64_t index() const { return index_; }
  std::uint64_t term() const { return term_; }

 private:
  // With the time since when nobody uses them.
  template <typename T>
  using Idle = std::deque<std::pair<std::unique_ptr<T>, Deadline>>;

  const SharedOptions& options_;
  const std::unique_ptr<StorageEngine> own_;
  std::atomic<std::uint64_t> index_ = 0;
  std::atomic<std::uint64_t> term_ = 0;
  Mutex mutex_;
  Idle<StorageEngine> sessions_ GUARDED_BY(mutex_);
  Idle<Reader> readers_ GUARDED_BY(mutex_);
};

}  // namespace quorate
