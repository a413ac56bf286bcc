// Returns 64 random bits from the operating system, for ids that must never be drawn twice.
// Thread-safe.
#pragma once

#include <cstdint>
#include <random>

namespace quorate {

inline std::uint64_t random_number() {
  // Making one asks the processor for its features, which takes very long in a virtual machine.
  thread_local std::random_device random;
  return (std::uint64_t{random()} << 32) | random();
}

}  // namespace quorate
