#include <doctest/doctest.h>

#include "base/util/cache_share.hpp"
#include "base/util/memory_budget.hpp"
#include "base/util/waiting.hpp"
#include "core/storage/space_ledger.hpp"

namespace quorate {
namespace {

TEST_CASE("one tenant may take a whole budget, and the others together still get an eighth") {
  MemoryBudget budget(800);
  CHECK(budget.take(800, 1));
  CHECK_FALSE(budget.take(1, 1));
  CHECK_FALSE(budget.take(1, kNoTenant));
  CHECK(budget.take(60, 2));
  CHECK_FALSE(budget.take(41, 3));
  CHECK(budget.take(40, 3));
  budget.give_back(800, 1);
  for (Tenant tenant = 10; tenant < 200; ++tenant) budget.take(10, tenant);
  CHECK(budget.used() == 800);
}

TEST_CASE("caches get up to half of the memory, and give way to requests") {
  const std::size_t eighth = result_memory().limit() / 8;
  const std::size_t before = CacheShare::all_bytes();
  {
    CacheShare cache;
    CHECK(cache.fit_to(3 * eighth) == 3 * eighth);
    CHECK_FALSE(CacheShare().grow_to(2 * eighth));
    MemoryShare request;
    CHECK(request.grow_to(7 * eighth));
    std::size_t kept = 3 * eighth;
    for (int i = 0; i < 20; ++i) kept = cache.fit_to(kept);
    CHECK(CacheShare::all_bytes() <= eighth);
    request.release();
    CHECK(cache.fit_to(3 * eighth) == 3 * eighth);
  }
  CHECK(CacheShare::all_bytes() == before);
}

std::uint64_t reserved_by_others(SpaceLedger& ledger, DatabaseId database) {
  std::uint64_t seen = 0;
  ledger.reserve(database, 1, [&](std::uint64_t of_others) {
    seen = of_others;
    return false;
  });
  return seen;
}

TEST_CASE("reserved space counts against other databases, until a while after it is returned") {
  const auto always = [](std::uint64_t) { return true; };
  SpaceLedger slow(std::chrono::hours(1));
  slow.reserve(1, 100, always).reset();
  const SpaceReservation held = slow.reserve(2, 20, always);
  CHECK(reserved_by_others(slow, 1) == 20);
  CHECK(reserved_by_others(slow, 3) == 120);

  SpaceLedger quick(std::chrono::milliseconds(1));
  quick.reserve(1, 100, always).reset();
  const SpaceReservation kept = quick.reserve(2, 20, always);
  CHECK(poll_until(std::chrono::steady_clock::now() + std::chrono::seconds(60),
                   std::chrono::milliseconds(1),
                   [&] { return reserved_by_others(quick, 3) == 20; }));
}

}  // namespace
}  // namespace quorate
