// Bounds the memory used by all requests together.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "base/util/tenant_usage.hpp"

namespace quorate {

// See TenantUsage for how databases share it. Thread-safe; never blocks.
class MemoryBudget {
 public:
  explicit MemoryBudget(std::size_t bytes) : limit_(bytes) {}

  std::size_t limit() const { return limit_.load(std::memory_order_relaxed); }
  void set_limit(std::size_t bytes) { limit_ = bytes; }
  std::size_t used() const { return usage_.total(); }

  // Returns false, and takes nothing, if the budget is exhausted. Holders should then give back
  // what they do not need.
  bool take(std::size_t bytes, Tenant tenant = kNoTenant) {
    if (usage_.add(tenant, bytes) <= limit() || usage_.may_exceed(tenant, limit())) return true;
    give_back(bytes, tenant);
    refused_at_ = Clock::now().time_since_epoch().count();
    return false;
  }
  void give_back(std::size_t bytes, Tenant tenant = kNoTenant) { usage_.remove(tenant, bytes); }

  // Returns true if a call to take() was refused within the last `time`.
  bool was_short(std::chrono::milliseconds time) const {
    const Clock::time_point refused{Clock::duration(refused_at_.load(std::memory_order_relaxed))};
    return refused != Clock::time_point() && Clock::now() - refused <= time;
  }

 private:
  using Clock = std::chrono::steady_clock;

  std::atomic<std::size_t> limit_;
  TenantUsage usage_;
  // Time of the last refusal; 0 if there was none.
  std::atomic<Clock::rep> refused_at_ = 0;
};

// The budget for running SQL, results, and responses that clients have not read yet.
inline MemoryBudget& result_memory() {
  static MemoryBudget budget(1024UL * 1024 * 1024);
  return budget;
}

// What one holder has taken from a budget; given back on destruction. Small amounts are free,
// because the limits on connections and threads bound them.
class MemoryShare {
 public:
  static constexpr std::size_t kFreeBytes = 64UL * 1024;

  MemoryShare() : MemoryShare(result_memory()) {}
  explicit MemoryShare(MemoryBudget& budget) : budget_(&budget) {}
  ~MemoryShare() { release(); }
  MemoryShare(MemoryShare&& other) noexcept
      : budget_(other.budget_), tenant_(other.tenant_), held_(std::exchange(other.held_, 0)) {}
  MemoryShare& operator=(MemoryShare&& other) noexcept {
    std::swap(budget_, other.budget_);
    std::swap(tenant_, other.tenant_);
    std::swap(held_, other.held_);
    return *this;
  }
  // A copy holds nothing: results are rarely copied, and the copies have their own limits.
  MemoryShare(const MemoryShare& other) : budget_(other.budget_) {}
  MemoryShare& operator=(const MemoryShare& other) { return *this = MemoryShare(other); }
  // Makes values that contain a share comparable.
  bool operator==(const MemoryShare&) const { return true; }

  // `bytes` is the new total. Returns false, and changes nothing, if the budget has no room for it.
  bool grow_to(std::size_t bytes) {
    if (bytes <= kFreeBytes || bytes <= held_) return true;
    const std::size_t target = in_steps(bytes);
    if (held_ == 0) tenant_ = current_tenant;
    if (!budget_->take(target - held_, tenant_)) return false;
    held_ = target;
    return true;
  }
  bool grow_by(std::size_t bytes) { return bytes == 0 || grow_to(held_ + bytes); }
  void shrink_to(std::size_t bytes) {
    const std::size_t target = bytes <= kFreeBytes ? 0 : in_steps(bytes);
    if (target >= held_) return;
    budget_->give_back(held_ - target, tenant_);
    held_ = target;
  }
  void release() { shrink_to(0); }

 private:
  static constexpr std::size_t kStepBytes = 256UL * 1024;
  static std::size_t in_steps(std::size_t bytes) {
    return (bytes + kStepBytes - 1) / kStepBytes * kStepBytes;
  }

  MemoryBudget* budget_;
  // For whom its first bytes were taken.
  Tenant tenant_ = kNoTenant;
  std::size_t held_ = 0;
};

}  // namespace quorate
