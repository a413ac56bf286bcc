#include "core/node/queue_loan.hpp"

#include <doctest/doctest.h>

namespace quorate {
namespace {

constexpr std::int64_t kSecondUs = 1'000'000;

Transaction request_of(std::uint64_t seed, bool is_commit) {
  Transaction transaction;
  transaction.statements.push_back({.sql = "SELECT 1"});
  Repetition& repetition = transaction.statements.front().repetition.emplace();
  repetition.seed = seed;
  if (is_commit) repetition.answer = Digest{};
  return transaction;
}

const Result<TransactionResult> kDone = TransactionResult{};
const Result<TransactionResult> kConflict = fail(ErrorCode::version_conflict, "");

// The longest time for which the queue is lent to clients that only send SELECTs, and begin again
// after each loan, once they have done so for a while.
std::int64_t longest_loan(const SharedValue<Rights>& rights) {
  QueueLoan loan;
  std::int64_t longest = 0;
  std::int64_t begin = 0;
  for (std::int64_t now = 0; now < 10 * kSecondUs; now += 1000) {
    loan.note(request_of(1, true), kConflict, now);
    if (!loan.is_lent(now)) begin = now;
    Transaction transaction = request_of(static_cast<std::uint64_t>(begin + 2), false);
    transaction.rights = rights;
    loan.note(transaction, kDone, now);
    if (loan.is_lent(now) && now > 5 * kSecondUs) longest = std::max(longest, now - begin);
  }
  return longest;
}

TEST_CASE("after a conflict, a transaction borrows the queue until it is committed") {
  QueueLoan loan;
  loan.note(request_of(1, false), kDone, 0);
  CHECK_FALSE(loan.is_lent(0));
  loan.note(request_of(1, true), kConflict, 1000);
  loan.note(request_of(2, false), kDone, 2000);
  CHECK(loan.is_lent(3000));
  CHECK(loan.borrower() == 2);
  loan.note(request_of(3, false), kDone, 3000);
  CHECK(loan.borrower() == 2);
  loan.note(request_of(2, true), kDone, 4000);
  CHECK_FALSE(loan.is_lent(4000));
}

TEST_CASE("those that never commit get the queue for ever shorter moments") {
  CHECK(longest_loan(std::nullopt) > 0);
  CHECK(longest_loan(std::nullopt) < 50'000);
  CHECK(longest_loan(Rights{}) == 0);
}

}  // namespace
}  // namespace quorate
