#include "clients/mount/byte_locks.hpp"

#include <doctest/doctest.h>

#include <array>
#include <random>

namespace quorate::mount {
namespace {

TEST_CASE("record locks behave like a lock on each byte") {
  constexpr std::size_t kOwners = 3;
  constexpr std::size_t kBytes = 8;
  std::mt19937 random(1);
  std::array<std::array<LockType, kBytes>, kOwners> model{};
  ByteLocks locks;
  int refusals = 0;
  for (int step = 0; step < 5'000; ++step) {
    const std::uint64_t first = random() % kBytes;
    const ByteLock wanted{.owner = random() % kOwners,
                          .type = static_cast<LockType>(random() % 3),
                          .first = first,
                          .last = first + random() % (kBytes - first)};
    bool is_free = true;
    for (std::size_t owner = 0; owner < kOwners; ++owner) {
      for (std::size_t byte = wanted.first; byte <= wanted.last; ++byte) {
        const LockType held = model.at(owner).at(byte);
        REQUIRE(locks.is_locked(byte, byte, owner) == (held != LockType::none));
        is_free &= owner == wanted.owner || held == LockType::none ||
                   wanted.type == LockType::none ||
                   (held == LockType::read && wanted.type == LockType::read);
      }
    }
    REQUIRE(locks.set(wanted) == is_free);
    refusals += is_free ? 0 : 1;
    for (std::size_t byte = wanted.first; is_free && byte <= wanted.last; ++byte)
      model.at(wanted.owner).at(byte) = wanted.type;
    if (random() % 20 != 0) continue;
    locks.drop_owner(wanted.owner, wanted.handle);
    model.at(wanted.owner) = {};
  }
  CHECK(refusals > 100);
}

}  // namespace
}  // namespace quorate::mount
