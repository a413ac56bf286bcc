// The clock of the load generator. Its own tests simulate time, so that a busy machine cannot
// change their results.
#pragma once

#include <boost/asio/basic_waitable_timer.hpp>
#include <chrono>
#include <optional>

namespace quorate::bench {

struct LoadClock : std::chrono::steady_clock {
  static time_point now() { return simulated ? *simulated : steady_clock::now(); }
  // Tells Asio how long to sleep for a timer.
  static duration to_wait_duration(duration left) { return simulated ? duration::zero() : left; }

  // If this is set, time passes only while run_load() has nothing to do.
  static inline std::optional<time_point> simulated;
};

using LoadTimer = boost::asio::basic_waitable_timer<LoadClock, LoadClock>;

}  // namespace quorate::bench
