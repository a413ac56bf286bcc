#include "server/changes/work_lanes.hpp"

#include <exception>
#include <limits>

#include "server/api/handler_tools.hpp"
#include "server/http/await_result.hpp"

namespace quorate {

std::size_t WorkLanes::ceiling_of(std::size_t cost) {
  if (cost <= kLight) return cost <= kTrivial ? kTrivial : kLight;
  return cost <= kMedium ? kMedium : std::numeric_limits<std::size_t>::max();
}

boost::asio::awaitable<void> WorkLanes::run(std::size_t cost, std::function<void()> work) {
  static constexpr std::chrono::milliseconds kPacingTime{100};
  if (cost <= kTrivial) co_return work();
  std::exception_ptr thrown;
  ThreadExecutor& lane = cost <= kLight ? lanes_[0] : lanes_.at(cost <= kMedium ? 1 : 2);
  auto start = [&](Database::Callback<bool> done) {
    lane.post([this, &work, &thrown, done = std::move(done)]() mutable {
      try {
        work();
      } catch (...) {
        thrown = std::current_exception();
      }
      done(resumptions_.try_acquire_for(kPacingTime));
    });
  };
  // The work uses the caller's memory, so the caller must not give up. It has its own deadline.
  const Result<bool> is_paced =
      co_await await_result<bool>(deadline_after(std::chrono::years(1)), std::move(start));
  if (is_paced == true) resumptions_.release();
  if (thrown) std::rethrow_exception(thrown);
}

}  // namespace quorate
