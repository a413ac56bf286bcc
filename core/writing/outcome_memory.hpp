// What a node remembers in its current run about transactions that may be retried. The databases
// other than `main` share one, so that it has one limit and survives their closing.
//
// Threads: any.
#pragma once

#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>

#include "core/writing/recent_outcomes.hpp"
#include "protocol/databases/database_id.hpp"

namespace quorate {

class OutcomeMemory {
 public:
  using Known = std::optional<Result<WriteReceipt>>;

  // These work as in RecentOutcomes, by transaction id.
  void remember(DatabaseId database, const std::string& id, Index index,
                const Result<WriteReceipt>& outcome);
  Known find(DatabaseId database, const std::string& id) const;
  bool reaches_back_to(DatabaseId database, Index since) const;

  // The same by idempotency key, for refusals and for what has ended them.
  void remember_key(DatabaseId database, const std::string& key, Index index,
                    const Result<WriteReceipt>& outcome);
  Known find_key(DatabaseId database, const std::string& key) const;

  // When an attempt with this key last failed. Keys may share their time.
  void note_failure(DatabaseId database, const std::string& key, std::int64_t now_us);
  std::optional<std::int64_t> failed_us(DatabaseId database, const std::string& key) const;

 private:
  // Guards everything below.
  mutable std::mutex mutex_;
  RecentOutcomes by_id_{0};
  RecentOutcomes by_key_{0};
  // By the hash of the key. Once the first map is full, it replaces the second.
  std::unordered_map<std::size_t, std::int64_t> failed_us_;
  std::unordered_map<std::size_t, std::int64_t> failed_earlier_us_;
};

}  // namespace quorate
