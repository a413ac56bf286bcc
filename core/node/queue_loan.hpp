// Lets transactions over several requests make progress beside writers that would change what they
// have seen each time. After a conflict, the next such transaction borrows the queue of writes:
// between its requests, everybody else waits. That lasts for a moment only, and then the others
// have as much time. The moments are shorter while those that borrow the queue do not commit.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "core/data/transaction.hpp"
#include "core/util/error.hpp"

namespace quorate {

class QueueLoan {
 public:
  using Borrower = std::optional<std::uint64_t>;

  // Nullopt for a transaction of a single request.
  static Borrower borrower_of(const Transaction& transaction) {
    const bool is_one =
        transaction.statements.empty() || !transaction.statements.front().repetition;
    return is_one ? std::nullopt : Borrower(transaction.statements.front().repetition->seed);
  }

  // Call this with each transaction that has run, and its result.
  void note(const Transaction& transaction, const Result<TransactionResult>& result,
            std::int64_t now_us) {
    const Borrower who = borrower_of(transaction);
    if (!who) return;
    const bool may_borrow = !transaction.rights || transaction.rights->allow_writing();
    const bool is_conflict = !result && result.error().code == ErrorCode::version_conflict;
    const bool goes_on = !is_conflict && (!result || is_only_tried(transaction));
    if (is_conflict) contended_until_us_ = now_us + kMemoryUs;
    if (goes_on && may_borrow && !is_lent(now_us) && now_us < contended_until_us_ &&
        now_us >= next_us_) {
      borrower_ = who;
      since_us_ = now_us;
      most_us_ = allowance_us_;
      allowance_us_ = std::max(allowance_us_ / 2, kLeastUs);
    }
    if (who != borrower_) return;
    if (!goes_on && result) allowance_us_ = std::min(4 * allowance_us_, kMostUs);
    until_us_ = goes_on ? std::min(now_us + kPauseUs, since_us_ + most_us_) : now_us;
    next_us_ = 2 * until_us_ - since_us_;
  }

  bool is_lent(std::int64_t now_us) const { return borrower_ && now_us < until_us_; }
  const Borrower& borrower() const { return borrower_; }
  std::int64_t until_us() const { return until_us_; }

 private:
  // How long a client may take to send the next request.
  static constexpr std::int64_t kPauseUs = 50'000;
  static constexpr std::int64_t kMostUs = 500'000;
  static constexpr std::int64_t kLeastUs = 30'000;
  // For how long a conflict counts.
  static constexpr std::int64_t kMemoryUs = 2'000'000;

  Borrower borrower_;
  std::int64_t since_us_ = 0;
  std::int64_t until_us_ = 0;
  // When somebody may borrow again.
  std::int64_t next_us_ = 0;
  std::int64_t contended_until_us_ = 0;
  // For how long this loan may last, and the next one.
  std::int64_t most_us_ = 0;
  std::int64_t allowance_us_ = kMostUs;
};

}  // namespace quorate
