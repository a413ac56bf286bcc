#include "tests/bench/work/delayed_links.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <deque>
#include <memory>
#include <string>
#include <utility>

namespace quorate::bench {
namespace {

using boost::asio::awaitable;
using boost::asio::use_awaitable;
using boost::asio::ip::tcp;

// One direction. Both sockets are shut down when its last byte has arrived.
struct Pipe {
  std::shared_ptr<tcp::socket> from;
  std::shared_ptr<tcp::socket> to;
  std::deque<std::pair<std::chrono::steady_clock::time_point, std::string>> under_way = {};

  ~Pipe() {
    boost::system::error_code ignored;
    from->shutdown(tcp::socket::shutdown_both, ignored);
    to->shutdown(tcp::socket::shutdown_both, ignored);
  }
};

awaitable<void> deliver(std::shared_ptr<Pipe> pipe) {
  boost::asio::steady_timer timer(pipe->to->get_executor());
  for (; !pipe->under_way.empty(); pipe->under_way.pop_front()) {
    const auto& [due, bytes] = pipe->under_way.front();
    timer.expires_at(due);
    if (due > std::chrono::steady_clock::now()) co_await timer.async_wait(use_awaitable);
    co_await boost::asio::async_write(*pipe->to, boost::asio::buffer(bytes), use_awaitable);
  }
}

awaitable<void> carry(std::shared_ptr<Pipe> pipe, std::chrono::microseconds delay) {
  pipe->from->set_option(tcp::no_delay(true));
  for (std::string buffer(256UL * 1024, '\0');;) {
    const std::size_t size =
        co_await pipe->from->async_read_some(boost::asio::buffer(buffer), use_awaitable);
    pipe->under_way.emplace_back(std::chrono::steady_clock::now() + delay, buffer.substr(0, size));
    if (pipe->under_way.size() == 1)
      co_spawn(pipe->to->get_executor(), deliver(pipe), boost::asio::detached);
  }
}

awaitable<void> relay(tcp::acceptor acceptor, std::uint16_t port, std::chrono::microseconds delay) {
  const auto executor = acceptor.get_executor();
  for (;;) {
    const auto near = std::make_shared<tcp::socket>(co_await acceptor.async_accept(use_awaitable));
    const auto far = std::make_shared<tcp::socket>(executor);
    boost::system::error_code refused;
    far->connect({boost::asio::ip::address_v4::loopback(), port}, refused);
    if (refused) continue;
    co_spawn(executor, carry(std::make_shared<Pipe>(near, far), delay), boost::asio::detached);
    co_spawn(executor, carry(std::make_shared<Pipe>(far, near), delay), boost::asio::detached);
  }
}

}  // namespace

std::uint16_t DelayedLinks::to(std::uint16_t port) {
  if (delay_.count() == 0) return port;
  tcp::acceptor acceptor(context_, {boost::asio::ip::address_v4::loopback(), 0});
  const std::uint16_t entry = acceptor.local_endpoint().port();
  co_spawn(context_, relay(std::move(acceptor), port, delay_), boost::asio::detached);
  return entry;
}

}  // namespace quorate::bench
