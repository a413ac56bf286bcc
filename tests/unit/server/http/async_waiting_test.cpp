#include "server/http/async_waiting.hpp"

#include <doctest/doctest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <exception>
#include <vector>

namespace quorate {

TEST_CASE("a coroutine polls until its condition or its deadline, while others run") {
  boost::asio::io_context io;
  std::vector<bool> results;
  const auto start = [&](SteadyTime deadline, std::function<bool()> is_met) {
    boost::asio::co_spawn(
        io, async_poll_until(deadline, std::chrono::milliseconds(1), std::move(is_met)),
        [&](const std::exception_ptr& thrown, bool result) {
          if (!thrown) results.push_back(result);
        });
  };
  const SteadyTime soon = SteadyTime::clock::now() + std::chrono::milliseconds(5);
  start(soon + std::chrono::minutes(1), [&] { return !results.empty(); });
  start(soon, [] { return false; });
  io.run();
  CHECK((results == std::vector<bool>{false, true}));
  CHECK((SteadyTime::clock::now() >= soon));
}

}  // namespace quorate
