// A condition variable for the coroutines of one strand.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>

namespace quorate {

class StrandSignal {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;

  explicit StrandSignal(const boost::asio::any_io_executor& strand)
      : timer_(strand, TimePoint::max()) {}

  // Waits for the next notify(), or the deadline. A wait with another deadline also ends it, so the
  // caller checks its condition in a loop.
  boost::asio::awaitable<void> wait(TimePoint deadline = TimePoint::max()) {
    if (timer_.expiry() != deadline) timer_.expires_at(deadline);
    co_await timer_.async_wait(boost::asio::as_tuple(boost::asio::use_awaitable));
  }

  // Wakes all who wait. They run later, not within this call.
  void notify() { timer_.cancel(); }

 private:
  boost::asio::steady_timer timer_;
};

}  // namespace quorate
