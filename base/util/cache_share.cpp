#include "base/util/cache_share.hpp"

#include <algorithm>

#include "base/util/memory_budget.hpp"

namespace quorate {
namespace {

// What a busy node needs besides: the log's buffers, entries in flight, and the connections of its
// open databases. Caches leave that much of a small budget.
constexpr std::size_t kNodeOverheadBytes = 224UL * 1024 * 1024;

constinit TenantUsage cache_usage;

bool have_caches_room(Tenant tenant) {
  const std::size_t all = result_memory().limit();
  const std::size_t most = std::clamp(all - std::min(all, kNodeOverheadBytes), all / 8, all / 2);
  const std::size_t limit = std::min(most, all - std::min(all, result_memory().used()));
  return cache_usage.total() <= limit || cache_usage.may_exceed(tenant, limit);
}

std::size_t beyond_first_step(std::size_t bytes) {
  return bytes == 0 ? 0 : (bytes - 1) / CacheShare::kStepBytes * CacheShare::kStepBytes;
}

}  // namespace

bool CacheShare::grow_to(std::size_t total_bytes) {
  if (total_bytes <= bytes()) return true;
  if (held_ == 0) tenant_ = current_tenant;
  const std::size_t more = beyond_first_step(total_bytes) - held_;
  cache_usage.add(tenant_, more);
  if (!have_caches_room(tenant_)) {
    cache_usage.remove(tenant_, more);
    return false;
  }
  held_ += more;
  return true;
}

void CacheShare::shrink_to(std::size_t total_bytes) {
  const std::size_t kept = beyond_first_step(total_bytes);
  if (kept >= held_) return;
  cache_usage.remove(tenant_, held_ - kept);
  held_ = kept;
}

std::size_t CacheShare::fit_to(std::size_t total_bytes) {
  shrink_to(total_bytes);
  if (held_ != 0 && !have_caches_room(tenant_)) return std::max(kStepBytes, held_ - held_ / 8);
  return grow_to(total_bytes) ? total_bytes : bytes();
}

std::size_t CacheShare::all_bytes() {
  return cache_usage.total();
}

}  // namespace quorate
