#include "core/writing/slow_transactions.hpp"

#include <doctest/doctest.h>

namespace quorate {
namespace {

TEST_CASE("slow transactions are known by text and size, for some seconds") {
  constexpr std::int64_t kSecond = 1'000'000;
  const auto of = [](const char* sql) {
    Transaction transaction;
    transaction.statements.push_back({.sql = sql});
    return transaction;
  };
  SlowTransactions slow;
  CHECK(slow.next_run_limit_us(of("a"), 100, kSecond) == 0);
  slow.remember(of("a"), 100, 7, kSecond);
  CHECK(slow.next_run_limit_us(of("a"), 101, 2 * kSecond) == 7);
  CHECK(slow.next_run_limit_us(of("a"), 1'000'000, 2 * kSecond) == 0);
  CHECK(slow.next_run_limit_us(of("b"), 100, 2 * kSecond) == 0);
  CHECK(slow.next_run_limit_us(of("a"), 100, 20 * kSecond) == 0);
}

}  // namespace
}  // namespace quorate
