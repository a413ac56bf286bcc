#include "tests/contract/ticking_clock.hpp"

#include <dlfcn.h>

#include <cstdint>
#include <ctime>
#include <utility>

#include "tests/contract/work_clock.hpp"

namespace quorate::testing {
namespace {

thread_local std::function<void()> tick;
thread_local std::int64_t ticks = 0;

}  // namespace

TickingClock::TickingClock(std::function<void()> on_tick) {
  tick = std::move(on_tick);
}

TickingClock::~TickingClock() {
  tick = nullptr;
}

}  // namespace quorate::testing

// Replaces the system's function.
extern "C" int clock_gettime(clockid_t clock, timespec* now) noexcept {
  // NOLINT(google-build-using-namespace)
  using namespace quorate::testing;
  static const auto real =
      reinterpret_cast<int (*)(clockid_t, timespec*)>(dlsym(RTLD_NEXT, "clock_gettime"));
  if (const auto worked = clock == CLOCK_MONOTONIC ? WorkClock::now() : std::nullopt) {
    *now = *worked;
    return 0;
  }
  if (clock != CLOCK_MONOTONIC_COARSE || !tick) return real(clock, now);
  tick();
  *now = {.tv_sec = 0, .tv_nsec = ++ticks};
  return 0;
}
