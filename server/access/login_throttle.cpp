#include "server/access/login_throttle.hpp"

#include <algorithm>

#include "base/util/backoff.hpp"

namespace quorate {
namespace {

// Failures without any consequence, for people who mistype.
constexpr unsigned kFreeFailures = 5;
constexpr std::size_t kMaxRecords = 10'000;
// After this long without a failure, the count starts again.
constexpr std::chrono::minutes kForgetTime{15};

}  // namespace

std::chrono::seconds LoginThrottle::wait_time(const std::string& name, TimePoint now) {
  const std::lock_guard lock(mutex_);
  const auto found = records_.find(name);
  if (found == records_.end() || found->second.blocked_until <= now) return {};
  return std::chrono::ceil<std::chrono::seconds>(found->second.blocked_until - now);
}

void LoginThrottle::note_failure(const std::string& name, std::chrono::seconds longest,
                                 TimePoint now) {
  const std::lock_guard lock(mutex_);
  if (records_.size() >= kMaxRecords && !records_.contains(name)) {
    std::erase_if(records_,
                  [now](const auto& record) { return record.second.blocked_until <= now; });
    if (records_.size() >= kMaxRecords) records_.erase(records_.begin());
  }
  Record& record = records_[name];
  if (now - record.last > kForgetTime) record.failures = 0;
  record.last = now;
  ++record.failures;
  if (record.failures <= kFreeFailures) return;
  const Backoff<std::chrono::seconds> backoff{.first = std::chrono::seconds(1), .longest = longest};
  record.blocked_until = now + backoff.after_failures(record.failures - kFreeFailures);
}

bool LoginThrottle::has_failed(const std::string& name, TimePoint now) {
  const std::lock_guard lock(mutex_);
  const auto found = records_.find(name);
  return found != records_.end() && now - found->second.last <= kForgetTime;
}

void LoginThrottle::note_success(const std::string& name) {
  const std::lock_guard lock(mutex_);
  records_.erase(name);
}

}  // namespace quorate
