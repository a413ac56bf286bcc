#include "server/api/active_transactions.hpp"

#include "base/util/waiting.hpp"

namespace quorate {

void ActiveTransactions::note(std::uint64_t id) {
  const Deadline now = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  if (now >= next_sweep_) forget_silent(now);
  silent_at_[id] = now + *silence_;
}

void ActiveTransactions::end(std::uint64_t id) {
  const std::lock_guard lock(mutex_);
  silent_at_.erase(id);
}

void ActiveTransactions::forget_silent(Deadline now) {
  std::erase_if(silent_at_, [now](const auto& each) { return each.second <= now; });
  next_sweep_ = now + *silence_;
}

void ActiveTransactions::wait_for_present(Deadline deadline) {
  constexpr std::chrono::milliseconds kPause{5};
  std::unique_lock lock(mutex_);
  auto awaited = silent_at_;
  lock.unlock();
  poll_until(deadline, kPause, [&] {
    const std::lock_guard checking(mutex_);
    forget_silent(std::chrono::steady_clock::now());
    std::erase_if(awaited, [this](const auto& each) { return !silent_at_.contains(each.first); });
    return awaited.empty();
  });
}

}  // namespace quorate
