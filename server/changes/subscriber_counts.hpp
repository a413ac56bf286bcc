// The subscribers of this process, for metrics.
#pragma once

#include <cstddef>
#include <cstdint>

namespace quorate {

struct Services;

struct SubscriberCounts {
  // Feeds, live queries and long polls.
  std::size_t subscribers = 0;
  // Subscribers who share their runs count once.
  std::size_t live_queries = 0;
  std::size_t bytes = 0;
  std::uint64_t live_runs = 0;
};

// Any thread.
SubscriberCounts count_subscribers(const Services& services);

}  // namespace quorate
