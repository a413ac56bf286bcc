// Paces the retries after passing faults, and logs a long series of them once.
//
// Threads: one at a time.
#pragma once

#include <spdlog/spdlog.h>

#include <chrono>
#include <cstdint>

#include "base/util/backoff.hpp"
#include "base/util/error.hpp"

namespace quorate::volume {

class LinkFaults {
 public:
  std::chrono::milliseconds pause_after(const Error& error) {
    if (++count_ == kLoggedFault) spdlog::warn("Waiting for the cluster: {}", error.message);
    return kPauses.after_failures(count_);
  }

  void end() {
    if (count_ >= kLoggedFault) spdlog::info("The cluster serves the volume again.");
    count_ = 0;
  }

 private:
  static constexpr std::uint64_t kLoggedFault = 5;
  static constexpr Backoff<> kPauses{std::chrono::milliseconds(10), std::chrono::milliseconds(200)};

  std::uint64_t count_ = 0;
};

}  // namespace quorate::volume
