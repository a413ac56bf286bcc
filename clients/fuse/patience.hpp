// How a mount measures time, and how long it waits for the cluster.
#pragma once

#include <chrono>

namespace quorate::fuse {

using Clock = std::chrono::steady_clock;
using Millis = std::chrono::milliseconds;

// How long an application waits for a cluster that is away, before it gets an I/O error.
inline constexpr std::chrono::seconds kPatience{30};
inline constexpr Millis kRetryPause{25};

}  // namespace quorate::fuse
