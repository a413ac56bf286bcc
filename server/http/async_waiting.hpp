// How a coroutine waits for something that cannot notify it: base/util/waiting.hpp without
// blocking. The caller resumes on its own executor.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>

#include "base/util/waiting.hpp"

namespace quorate {

boost::asio::awaitable<void> async_sleep(SteadyTime::duration pause);

// See poll_until().
boost::asio::awaitable<bool> async_poll_until(SteadyTime deadline, SteadyTime::duration pause,
                                              std::function<bool()> is_met);

}  // namespace quorate
