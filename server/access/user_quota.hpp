// Keeps each user within their limits (UserLimits), counted by this process. Thread-safe.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "base/util/error.hpp"
#include "core/cluster/accounts.hpp"

namespace quorate {

class UserQuota {
 public:
  // A request in progress. It ends when this is destroyed.
  using Slot = std::shared_ptr<void>;

  // Error: overloaded. The slot is null for a user without limits.
  Result<Slot> begin(const std::string& user, const UserLimits& limits,
                     std::chrono::steady_clock::time_point now);

  // How many users it keeps count of.
  std::size_t size();

 private:
  struct Usage {
    std::mutex mutex;
    // Guarded by the mutex.
    std::uint32_t running = 0;
    // Guarded by the mutex. Requests that may begin now; refilled by the second.
    double allowance = 0;
    // Guarded by the mutex.
    std::chrono::steady_clock::time_point refilled = {};
  };

  std::shared_ptr<Usage> usage_of(const std::string& user,
                                  std::chrono::steady_clock::time_point now);

  std::mutex mutex_;
  // Guarded by mutex_. An identity provider may have any number of users, so idle ones are
  // forgotten whenever there are `sweep_at_`.
  std::map<std::string, std::shared_ptr<Usage>> usage_;
  std::size_t sweep_at_ = 0;
};

}  // namespace quorate
