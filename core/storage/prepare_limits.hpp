// What the statements of a transaction may use while an engine runs them.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>

#include "base/util/error.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

// Results up to this size do not count towards PrepareLimits::all_kept_bytes.
inline constexpr std::size_t kSmallResultBytes = 512;
// The most that any setting may allow to be stored under a key, because an engine stores it as one
// value.
inline constexpr std::size_t kMaxKeptBytes = 16UL * 1024 * 1024;

inline constexpr std::uint64_t kAnyGrowth = std::numeric_limits<std::uint64_t>::max();

struct PrepareLimits {
  // For the statements of one transaction together.
  std::chrono::microseconds statement_time = std::chrono::microseconds::max();
  // Result rows of one transaction. More fail it with result_too_large.
  std::size_t max_rows = 100'000;
  // Result bytes of one transaction. More fail it with result_too_large.
  std::size_t max_bytes = 64UL * 1024 * 1024;
  // Result bytes of a transaction with a key, whose results are stored.
  std::size_t max_kept_bytes = kMaxKeptBytes;
  // How much larger the content may become. A batch that needs more fails with disk_full. 0 while
  // the disk is nearly full: a batch that is held has then been written as far as possible, so that
  // its commit needs almost no more space.
  std::uint64_t growth_bytes = kAnyGrowth;
  // How much of the content may be written, new or not. Deleting a few bytes from every page writes
  // all of it. A batch that writes more fails with disk_full.
  std::uint64_t write_bytes = kAnyGrowth;
  // The caller will commit the batch if its transactions succeed, so the engine may do so at once.
  bool will_commit = false;
  // The error for statements that change the schema; nullopt if they are allowed.
  std::optional<Error> definitions = {};
  // What the engine itself may allocate for one transaction, if it can tell. More fails the
  // transaction with limit_exceeded.
  std::size_t memory_bytes = std::numeric_limits<std::size_t>::max();
  // Returns why the transaction at `place` in the given batch must stop after it has used this much
  // of the thread's time, or nullopt if it may go on. Called before it begins, and every few
  // milliseconds while it runs.
  std::function<std::optional<Error>(std::size_t place, std::chrono::microseconds ran)> stop = {};
  // Total size of the large results that the database keeps under keys, if the engine can tell. A
  // transaction that would add more fails with limit_exceeded.
  std::uint64_t all_kept_bytes = kAnyGrowth;

  std::size_t kept_bytes() const { return std::min({max_bytes, max_kept_bytes, kMaxKeptBytes}); }
  std::size_t bytes_for(const Transaction& transaction) const {
    // What it has answered before is not stored again.
    const bool has_answers =
        is_continuation(transaction) ||
        (!transaction.statements.empty() && transaction.statements.front().repetition);
    return transaction.key && !has_answers ? kept_bytes() : max_bytes;
  }
};

}  // namespace quorate
