#include "server/history/feeds/work_lanes.hpp"

#include <boost/asio/steady_timer.hpp>
#include <exception>
#include <limits>

#include "server/api/handler_tools.hpp"
#include "server/http/await_result.hpp"

namespace quorate {

std::size_t WorkLanes::ceiling_of(std::size_t cost) {
  if (cost <= kLight) return cost <= kTrivial ? kTrivial : kLight;
  return cost <= kMedium ? kMedium : std::numeric_limits<std::size_t>::max();
}

boost::asio::awaitable<bool> WorkLanes::run(std::size_t cost, std::function<void()> work,
                                            Deadline limit) {
  static constexpr std::chrono::milliseconds kPacingTime{100};
  if (cost <= kTrivial) {
    work();
    co_return true;
  }
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor, limit);
  std::exception_ptr thrown;
  ThreadExecutor& lane = cost <= kLight ? lanes_[0] : lanes_.at(cost <= kMedium ? 1 : 2);
  auto start = [&](Database::Callback<bool> done) {
    // The lane or the timer takes the callback, whichever is first.
    using Done = std::shared_ptr<Database::Callback<bool>>;
    const auto turn =
        std::make_shared<std::atomic<Done>>(std::make_shared<Done::element_type>(std::move(done)));
    if (cost > kMedium) {
      timer.async_wait([turn](boost::system::error_code) {
        if (const Done taken = turn->exchange(nullptr)) (*taken)(fail(ErrorCode::overloaded, ""));
      });
    }
    lane.post([this, &work, &thrown, turn] {
      const Done taken = turn->exchange(nullptr);
      if (!taken) return;
      try {
        work();
      } catch (...) {
        thrown = std::current_exception();
      }
      (*taken)(resumptions_.try_acquire_for(kPacingTime));
    });
  };
  // The work uses the caller's memory, so the caller must not give up. It has its own deadline.
  const Result<bool> is_paced =
      co_await await_result<bool>(deadline_after(std::chrono::years(1)), std::move(start));
  if (is_paced == true) resumptions_.release();
  if (thrown) std::rethrow_exception(thrown);
  co_return is_paced.has_value();
}

}  // namespace quorate
