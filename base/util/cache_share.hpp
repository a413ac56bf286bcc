// Accounts for memory that only saves time: caches, and changes that could be in a file instead.
// All of it together gets what requests leave of result_memory(), but at most half. It never makes
// a request fail: a holder that is refused evicts or spills.
//
// Threads: one at a time for each share.
#pragma once

#include <cstddef>

#include "base/util/tenant.hpp"

namespace quorate {

class CacheShare {
 public:
  // Every holder may keep this much, and grows in steps of this size.
  static constexpr std::size_t kStepBytes = 64UL * 1024;

  CacheShare() = default;
  ~CacheShare() { shrink_to(0); }
  CacheShare(const CacheShare&) = delete;
  CacheShare& operator=(const CacheShare&) = delete;

  // How much the holder may keep.
  std::size_t bytes() const { return kStepBytes + held_; }
  // Returns false, and changes nothing, if there is no room for this total.
  bool grow_to(std::size_t total_bytes);
  void shrink_to(std::size_t total_bytes);
  // Grows or shrinks towards this total, and returns how much of it the holder should keep. That is
  // less than it has if requests need the memory. The rest counts until a later call is without it.
  std::size_t fit_to(std::size_t total_bytes);

  // What all shares hold, beyond their first step.
  static std::size_t all_bytes();

 private:
  Tenant tenant_ = kNoTenant;
  std::size_t held_ = 0;
};

}  // namespace quorate
