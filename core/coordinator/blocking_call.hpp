// Lets a thread of its own wait for a call to a Cluster or a Database.
#pragma once

#include <chrono>
#include <future>
#include <stop_token>

#include "base/util/error.hpp"

namespace quorate {

// `start` makes the call with a deadline and a callback. Errors: those of the call; shutting_down,
// with an unknown outcome, soon after a stop is requested.
template <typename T, typename Start>
Result<T> call_until_stopped(const std::stop_token& stop, std::chrono::milliseconds time,
                             const Start& start) {
  constexpr std::chrono::milliseconds kStopLookTime{50};
  std::promise<Result<T>> promise;
  std::future<Result<T>> future = promise.get_future();
  start(std::chrono::steady_clock::now() + time,
        [promise = std::move(promise)](Result<T> result) mutable {
          promise.set_value(std::move(result));
        });
  while (!stop.stop_requested()) {
    if (future.wait_for(kStopLookTime) == std::future_status::ready) return future.get();
  }
  return fail(Error{.code = ErrorCode::shutting_down,
                    .message = "The server is stopping.",
                    .outcome = Outcome::unknown});
}

}  // namespace quorate
