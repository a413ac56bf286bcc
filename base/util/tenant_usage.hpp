// Counts how much of a limited resource each tenant holds. One tenant may take all of it. The
// others together can then still get an eighth of the limit, so the total is at most nine eighths.
//
// Thread-safe, and free of locks: tenants are counted in buckets, and two in the same bucket count
// as one.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>

#include "base/util/tenant.hpp"

namespace quorate {

class TenantUsage {
 public:
  // Returns the new total.
  std::size_t add(Tenant tenant, std::size_t amount) {
    held_[tenant % kBuckets].fetch_add(amount, std::memory_order_relaxed);
    return total_ += amount;
  }
  std::size_t remove(Tenant tenant, std::size_t amount) {
    held_[tenant % kBuckets].fetch_sub(amount, std::memory_order_relaxed);
    return total_ -= amount;
  }
  std::size_t total() const { return total_; }

  // Whether the tenant may keep what it has added, although the total exceeds the limit.
  bool may_exceed(Tenant tenant, std::size_t limit) const;

 private:
  static constexpr std::size_t kBuckets = 1'024;

  std::atomic<std::size_t> total_ = 0;
  std::array<std::atomic<std::size_t>, kBuckets> held_{};
};

}  // namespace quorate
