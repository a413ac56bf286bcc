#include "server/http/async_waiting.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace quorate {

boost::asio::awaitable<void> async_sleep(SteadyTime::duration pause) {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor, pause);
  co_await timer.async_wait(boost::asio::use_awaitable);
}

boost::asio::awaitable<bool> async_poll_until(SteadyTime deadline, SteadyTime::duration pause,
                                              std::function<bool()> is_met) {
  while (!is_met()) {
    if (SteadyTime::clock::now() >= deadline) co_return false;
    co_await async_sleep(pause);
  }
  co_return true;
}

}  // namespace quorate
