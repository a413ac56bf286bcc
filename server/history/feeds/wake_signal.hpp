// Lets any thread wake the coroutine of one subscriber.
#pragma once

#include <atomic>
#include <boost/asio/post.hpp>
#include <memory>
#include <utility>

#include "server/http/strand_signal.hpp"

namespace quorate {

class WakeSignal {
 public:
  explicit WakeSignal(const boost::asio::any_io_executor& strand)
      : strand_(strand), signal_(strand) {}

  // Any thread. Ends the current wait, or else the next one.
  static void wake(std::shared_ptr<WakeSignal> self) {
    if (self->is_set_.exchange(true)) return;
    const boost::asio::any_io_executor strand = self->strand_;
    boost::asio::post(strand, [self = std::move(self)] { self->signal_.notify(); });
  }

  // On the strand. Always lets other connections run, and may return without a reason.
  boost::asio::awaitable<void> wait(StrandSignal::TimePoint deadline) {
    if (is_set_) {
      co_await boost::asio::post(boost::asio::use_awaitable);
    } else {
      co_await signal_.wait(deadline);
    }
    is_set_ = false;
  }

 private:
  const boost::asio::any_io_executor strand_;
  StrandSignal signal_;
  std::atomic<bool> is_set_ = false;
};

}  // namespace quorate
