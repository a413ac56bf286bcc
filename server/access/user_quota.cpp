#include "server/access/user_quota.hpp"

#include <algorithm>

namespace quorate {

std::shared_ptr<UserQuota::Usage> UserQuota::usage_of(const std::string& user,
                                                      std::chrono::steady_clock::time_point now) {
  constexpr std::size_t kFewUsers = 1'000;
  const std::lock_guard lock(mutex_);
  if (usage_.size() >= sweep_at_) {
    // After a second, the allowance is full again, like that of a new user.
    std::erase_if(usage_, [now](const auto& each) {
      if (each.second.use_count() > 1) return false;
      const std::lock_guard idle(each.second->mutex);
      return now - each.second->refilled >= std::chrono::seconds(1);
    });
    sweep_at_ = std::max(kFewUsers, 2 * usage_.size());
  }
  std::shared_ptr<Usage>& usage = usage_[user];
  if (!usage) usage = std::make_shared<Usage>();
  return usage;
}

std::size_t UserQuota::size() {
  const std::lock_guard lock(mutex_);
  return usage_.size();
}

Result<UserQuota::Slot> UserQuota::begin(const std::string& user, const UserLimits& limits,
                                         std::chrono::steady_clock::time_point now) {
  if (limits.requests_per_second == 0 && limits.concurrent_requests == 0) return nullptr;
  const std::shared_ptr<Usage> usage = usage_of(user, now);
  const std::lock_guard lock(usage->mutex);
  if (limits.concurrent_requests != 0 && usage->running >= limits.concurrent_requests) {
    return fail(ErrorCode::overloaded, "User " + user + " may have " +
                                           std::to_string(limits.concurrent_requests) +
                                           " requests in progress at once.");
  }
  if (limits.requests_per_second != 0) {
    const std::chrono::duration<double> passed = now - usage->refilled;
    const double most = limits.requests_per_second;
    usage->allowance = std::min(most, usage->allowance + passed.count() * most);
    usage->refilled = now;
    if (usage->allowance < 1) {
      return fail(ErrorCode::overloaded, "User " + user + " may send " +
                                             std::to_string(limits.requests_per_second) +
                                             " requests per second.");
    }
    usage->allowance -= 1;
  }
  ++usage->running;
  return Slot(usage.get(), [usage](void*) {
    const std::lock_guard ended(usage->mutex);
    --usage->running;
  });
}

}  // namespace quorate
