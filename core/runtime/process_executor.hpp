// The clocks and the random numbers of every production Executor.
#pragma once

#include <mutex>
#include <random>

#include "core/runtime/executor.hpp"

namespace quorate {

class ProcessExecutor : public Executor {
 public:
  std::int64_t now_us() const final { return to_us(std::chrono::steady_clock::now()); }
  std::int64_t wall_clock_us() const final {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    return to_us(std::chrono::duration_cast<std::chrono::microseconds>(now));
  }
  std::uint64_t random() final {
    const std::lock_guard lock(random_mutex_);
    return random_();
  }

 private:
  std::mutex random_mutex_;
  // Guarded by random_mutex_.
  std::mt19937_64 random_{std::random_device{}()};
};

}  // namespace quorate
