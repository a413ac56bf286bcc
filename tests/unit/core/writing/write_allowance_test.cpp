#include "core/writing/write_allowance.hpp"

#include <doctest/doctest.h>

namespace quorate {
namespace {

constexpr std::int64_t kSecond = 1'000'000;

TEST_CASE(
    "hundreds of transactions that use up their time one after the other take less than half a "
    "second") {
  WriteAllowance allowance;
  std::int64_t now = 100 * kSecond;
  const std::int64_t full = allowance.at(now);
  std::int64_t taken = 0;
  for (int i = 0; i < 400; ++i) {
    taken += allowance.at(now);
    now += allowance.at(now);
    allowance.cut(now);
  }
  CHECK(taken < kSecond / 2);
  CHECK(allowance.at(now) > 0);
  CHECK(allowance.at(now + 10 * kSecond) == full);
}

}  // namespace
}  // namespace quorate
