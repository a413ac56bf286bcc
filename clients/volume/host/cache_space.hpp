// Looks at the free space for a cache on a thread of its own, because the disk may hang.
//
// Threads: any.
#pragma once

#include <atomic>
#include <filesystem>
#include <thread>
#include <utility>

#include "core/util/waiting.hpp"

namespace quorate::volume {

class CacheSpace {
 public:
  explicit CacheSpace(std::filesystem::path cache)
      : cache_(std::move(cache)),
        thread_(repeat_in_background([this](const std::stop_token&) { return look(); })) {}

  bool is_full() const { return is_full_; }

 private:
  static constexpr std::uintmax_t kMinFreeBytes = 16UL * 1024 * 1024;
  static constexpr std::chrono::seconds kPause{2};

  SteadyTime look() {
    std::error_code error;
    const std::filesystem::space_info space = std::filesystem::space(cache_, error);
    is_full_ = !error && space.available < kMinFreeBytes;
    return SteadyTime::clock::now() + kPause;
  }

  const std::filesystem::path cache_;
  std::atomic<bool> is_full_ = false;
  std::jthread thread_;
};

}  // namespace quorate::volume
