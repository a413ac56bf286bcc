// The sessions of a SharedDatabase that have a transaction open between two of its steps.
//
// Thread-safe.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>

#include "core/storage/engine.hpp"
#include "core/writing/write_lock.hpp"

namespace quorate {

class OpenSessions {
 public:
  struct Open {
    explicit Open(const CoreLimits& limits) : progress(limits) {}

    // Null before the opening.
    std::unique_ptr<StorageEngine> session;
    WriteLock progress;
  };

  // `limits` must outlive it.
  OpenSessions(const CoreLimits& limits, std::size_t most) : limits_(limits), most_(most) {}

  // Lends the step's transaction, which may be new, until give_back(). Error: overloaded, if it is
  // lent already, or too many are open.
  Result<std::unique_ptr<Open>> borrow(const Transaction& step);
  // With null if the transaction has ended.
  void give_back(const Transaction& step, std::unique_ptr<Open> open);
  // Closes the sessions of transactions that have been silent for too long, which rolls them back.
  void close_idle(Deadline now);

 private:
  struct Slot {
    // Null while it is lent.
    std::unique_ptr<Open> open;
    Deadline expires;
  };

  const CoreLimits& limits_;
  const std::size_t most_;
  std::mutex mutex_;
  // Guarded by mutex_. By LockStep::id.
  std::map<std::uint64_t, Slot> slots_;
};

}  // namespace quorate
