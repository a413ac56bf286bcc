#include "core/coordinator/open_sessions.hpp"

#include <utility>
#include <vector>

namespace quorate {

Result<std::unique_ptr<OpenSessions::Open>> OpenSessions::borrow(const Transaction& step) {
  const std::lock_guard lock(mutex_);
  if (const auto found = slots_.find(step.lock.id); found != slots_.end()) {
    if (found->second.open) return std::move(found->second.open);
    return fail(ErrorCode::overloaded, "Another request of this transaction is still running.");
  }
  if (slots_.size() >= most_ && is_only_tried(step) && !is_continuation(step))
    return fail(ErrorCode::overloaded, "Too many transactions are open. Retry shortly.");
  slots_[step.lock.id];
  return std::make_unique<Open>(limits_);
}

void OpenSessions::give_back(const Transaction& step, std::unique_ptr<Open> open) {
  const std::lock_guard lock(mutex_);
  if (open) {
    slots_[step.lock.id] = {
        .open = std::move(open),
        .expires = std::chrono::steady_clock::now() + limits_.idle_transaction_time};
  } else {
    slots_.erase(step.lock.id);
  }
}

void OpenSessions::close_idle(Deadline now) {
  // They are closed after the lock is released.
  std::vector<std::unique_ptr<Open>> idle;
  const std::lock_guard lock(mutex_);
  for (auto slot = slots_.begin(); slot != slots_.end();) {
    const bool is_idle = slot->second.open && slot->second.expires <= now;
    if (is_idle) idle.push_back(std::move(slot->second.open));
    slot = is_idle ? slots_.erase(slot) : std::next(slot);
  }
}

}  // namespace quorate
