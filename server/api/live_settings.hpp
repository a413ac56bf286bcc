// Settings that may change while the server runs.
#pragma once

#include <atomic>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "server/http/cors.hpp"

namespace quorate {

class LiveSettings {
 public:
  struct Values {
    CorsPolicy cors;
    // Log every request, not only those that fail.
    bool log_requests = false;
    // See HttpOptions::trusted_proxies.
    std::vector<std::string> trusted_proxies = {};
    // See HttpOptions::database_domain.
    std::string database_domain = {};
  };

  explicit LiveSettings(Values values) { replace(std::move(values)); }

  // Any thread.
  const Values& now() const { return *now_.load(std::memory_order_acquire); }
  // One thread at a time. The former values are kept, because requests may still use them.
  void replace(Values values) {
    now_.store(&all_.emplace_back(std::move(values)), std::memory_order_release);
  }

 private:
  std::deque<Values> all_;
  std::atomic<const Values*> now_ = nullptr;
};

}  // namespace quorate
