#include "core/runtime/contention.hpp"

#include <ctime>

namespace quorate {
namespace {

// A little longer than the pause of a client that sends one request a second.
constexpr std::int64_t kTenantActiveMs = 1'200;

std::int64_t coarse_clock_ms() {
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC_COARSE, &now);
  return now.tv_sec * 1'000 + now.tv_nsec / 1'000'000;
}

}  // namespace

// Writes only what has changed, so that cores can share the cache line.
void Contention::note(Tenant tenant) {
  if (tenant == kNoTenant || !is_enabled_) return;
  if (latest_ != tenant) {
    latest_ = tenant;
    other_until_ms_ = latest_until_ms_.load();
  }
  const std::int64_t until_ms = coarse_clock_ms() + kTenantActiveMs;
  if (latest_until_ms_ != until_ms) latest_until_ms_ = until_ms;
}

bool Contention::exists() const {
  const std::int64_t until_ms = other_until_ms_;
  return until_ms != 0 && coarse_clock_ms() < until_ms;
}

}  // namespace quorate
