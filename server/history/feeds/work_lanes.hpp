// Does subscribers' work off the threads that serve connections. Work goes to one of three lanes by
// its cost, so it never waits for work of a higher order of cost. Thread-safe.
#pragma once

#include <array>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <semaphore>

#include "core/runtime/thread_executor.hpp"
#include "protocol/sql/query.hpp"

namespace quorate {

class WorkLanes {
 public:
  // The highest costs, in bytes looked at, that run in place and in the first two lanes.
  static constexpr std::size_t kTrivial = 4UL * 1024;
  static constexpr std::size_t kLight = 1024UL * 1024;
  static constexpr std::size_t kMedium = 64UL * 1024 * 1024;

  // Returns the highest cost of the lane that takes work of this cost.
  static std::size_t ceiling_of(std::size_t cost);
  // Resumes on the caller's strand once the work is done, and throws what that has thrown.
  // Returns false instead if the work is for the last lane, and has not begun by `limit`.
  boost::asio::awaitable<bool> run(std::size_t cost, std::function<void()> work,
                                   Deadline limit = Deadline::max());

 private:
  // Limits the callers that are about to resume, so that other requests never queue behind many.
  std::counting_semaphore<> resumptions_{16};
  std::array<ThreadExecutor, 3> lanes_{ThreadExecutor("changes-light"),
                                       ThreadExecutor("changes-medium", 2),
                                       ThreadExecutor("changes-heavy")};
};

}  // namespace quorate
