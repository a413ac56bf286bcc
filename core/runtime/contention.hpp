// Tells whether several databases compete for this process. A database that is alone gets all
// threads, and pays nothing for fairness.
//
// Thread-safe, and cheap enough for every step of a request.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>

#include "base/util/tenant.hpp"

namespace quorate {

class Contention {
 public:
  // Until this is called, there is no contention, so a simulation does not depend on real time.
  void enable() { is_enabled_ = true; }

  // Records that the process works for a client of this tenant.
  void note(Tenant tenant);
  // Whether it has worked for more than one in about the last second.
  bool exists() const;
  // Returns how many of these threads one tenant may occupy now.
  std::size_t share_of(std::size_t threads) const {
    return exists() ? contended_share_of(threads) : threads;
  }
  static std::size_t contended_share_of(std::size_t threads) {
    return std::max<std::size_t>(1, threads * 3 / 4);
  }

 private:
  std::atomic<bool> is_enabled_ = false;
  std::atomic<Tenant> latest_ = kNoTenant;
  // Until when `latest_` counts as active, and until when the tenant before it does.
  std::atomic<std::int64_t> latest_until_ms_ = 0;
  std::atomic<std::int64_t> other_until_ms_ = 0;
};

inline constinit Contention process_contention;

}  // namespace quorate
