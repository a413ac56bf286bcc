// Bounds the disk space that clients fill with results under idempotency keys. A result is never
// dropped early, because a retry would then run again. One with few or no rows is always accepted,
// since clients give every write a key.
//
// Threads: the engine's. May throw SQLite::Exception.
#pragma once

#include <cstdint>

#include "core/storage/prepare_limits.hpp"
#include "engines/sqlite/pages/copy/page_copy.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

class KeptResults {
 public:
  explicit KeptResults(pages::PageCopy& copy) : copy_(copy) {}

  // Precondition, if there is a limit: the copy has all earlier batches that are committed.
  void begin_batch();
  // Counts the result, if it will be kept. Error: limit_exceeded.
  Result<void> admit(const Transaction& transaction, const TransactionResult& result,
                     const PrepareLimits& limits);

 private:
  pages::PageCopy& copy_;
  // What the copy had when it was last measured, which reads all keys.
  std::uint64_t measured_bytes_ = 0;
  std::optional<Deadline> measured_at_;
  // Admitted since then in earlier batches, which may have been rolled back.
  std::uint64_t added_bytes_ = 0;
  std::uint64_t batch_bytes_ = 0;
};

}  // namespace quorate
