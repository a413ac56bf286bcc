// The interactive transactions that have recently sent a request to this process, so that a planned
// stop can let them finish. One may end through another process, so silence ends it here too.
//
// Thread-safe.
#pragma once

#include <chrono>
#include <cstdint>
#include <mutex>
#include <unordered_map>

#include "base/util/live.hpp"
#include "protocol/sql/query.hpp"

namespace quorate {

class ActiveTransactions {
 public:
  explicit ActiveTransactions(Live<std::chrono::milliseconds> silence) : silence_(silence) {}

  // Call this before and after each request of the transaction.
  void note(std::uint64_t id);
  void end(std::uint64_t id);

  // Blocks until those that are active now have ended, or until the deadline.
  void wait_for_present(Deadline deadline);

 private:
  void forget_silent(Deadline now);

  const Live<std::chrono::milliseconds> silence_;
  std::mutex mutex_;
  // Guarded by mutex_. When each one counts as silent.
  std::unordered_map<std::uint64_t, Deadline> silent_at_;
  // Guarded by mutex_.
  Deadline next_sweep_ = {};
};

}  // namespace quorate
