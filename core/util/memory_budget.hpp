// Bounds the memory used by all requests together.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

namespace quorate {

// Thread-safe; never blocks.
class MemoryBudget {
 public:
  explicit MemoryBudget(std::size_t bytes)
      : limit_(static_cast<std::ptrdiff_t>(bytes)), left_(static_cast<std::ptrdiff_t>(bytes)) {}

  std::size_t limit() const {
    return static_cast<std::size_t>(limit_.load(std::memory_order_relaxed));
  }
  void set_limit(std::size_t bytes) {
    const auto limit = static_cast<std::ptrdiff_t>(bytes);
    left_ += limit - limit_.exchange(limit);
  }

  // Returns false, and takes nothing, if the budget is exhausted. Holders should then give back
  // what they do not need.
  bool take(std::size_t bytes) {
    const auto wanted = static_cast<std::ptrdiff_t>(bytes);
    if (left_.fetch_sub(wanted, std::memory_order_relaxed) >= wanted) return true;
    give_back(bytes);
    refused_at_ = Clock::now().time_since_epoch().count();
    return false;
  }
  void give_back(std::size_t bytes) {
    left_.fetch_add(static_cast<std::ptrdiff_t>(bytes), std::memory_order_relaxed);
  }

  // Returns true if a call to take() was refused within the last `time`.
  bool was_short(std::chrono::milliseconds time) const {
    const Clock::time_point refused{Clock::duration(refused_at_.load(std::memory_order_relaxed))};
    return refused != Clock::time_point() && Clock::now() - refused <= time;
  }

 private:
  using Clock = std::chrono::steady_clock;

  std::atomic<std::ptrdiff_t> limit_;
  std::atomic<std::ptrdiff_t> left_;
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
      : budget_(other.budget_), held_(std::exchange(other.held_, 0)) {}
  MemoryShare& operator=(MemoryShare&& other) noexcept {
    std::swap(budget_, other.budget_);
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
    if (!budget_->take(target - held_)) return false;
    held_ = target;
    return true;
  }
  bool grow_by(std::size_t bytes) { return bytes == 0 || grow_to(held_ + bytes); }
  void shrink_to(std::size_t bytes) {
    const std::size_t target = bytes <= kFreeBytes ? 0 : in_steps(bytes);
    if (target >= held_) return;
    budget_->give_back(held_ - target);
    held_ = target;
  }
  void release() { shrink_to(0); }

 private:
  static constexpr std::size_t kStepBytes = 256UL * 1024;
  static std::size_t in_steps(std::size_t bytes) {
    return (bytes + kStepBytes - 1) / kStepBytes * kStepBytes;
  }

  MemoryBudget* budget_;
  std::size_t held_ = 0;
};

}  // namespace quorate
