#include "base/util/tenant_usage.hpp"

#include <algorithm>

namespace quorate {

bool TenantUsage::may_exceed(Tenant tenant, std::size_t limit) const {
  const std::size_t guaranteed = limit / 8;
  if (tenant == kNoTenant || held_[tenant % kBuckets] > guaranteed) return false;
  std::size_t sum = 0;
  std::size_t largest = 0;
  for (const std::size_t held : held_) {
    sum += held;
    largest = std::max(largest, held);
  }
  return sum - largest <= guaranteed;
}

}  // namespace quorate
