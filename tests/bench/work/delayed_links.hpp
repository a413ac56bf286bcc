// Links between nodes that take time, as between data centres. A thread of its own relays the
// bytes.
#pragma once

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <cstdint>
#include <thread>

namespace quorate::bench {

class DelayedLinks {
 public:
  // `delay` is that of each direction.
  explicit DelayedLinks(std::chrono::microseconds delay) : delay_(delay) {}
  ~DelayedLinks() { context_.stop(); }
  DelayedLinks(const DelayedLinks&) = delete;
  DelayedLinks& operator=(const DelayedLinks&) = delete;

  // Returns a port that leads to this one. Without a delay, that is the port itself.
  std::uint16_t to(std::uint16_t port);

 private:
  std::chrono::microseconds delay_;
  boost::asio::io_context context_{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_{
      context_.get_executor()};
  std::jthread thread_{[this] { context_.run(); }};
};

}  // namespace quorate::bench
