#include "tests/contract/work_clock.hpp"

#include <cstdint>

namespace quorate::testing {
namespace {

constexpr std::int64_t kNanosecondsPerSecond = 1'000'000'000;

thread_local int work_clocks = 0;
thread_local std::int64_t work_offset_ns = 0;

std::int64_t read_clock_ns(clockid_t clock) {
  timespec time{};
  clock_gettime(clock, &time);
  return (time.tv_sec * kNanosecondsPerSecond) + time.tv_nsec;
}

}  // namespace

WorkClock::WorkClock() {
  if (work_clocks == 0) {
    work_offset_ns = read_clock_ns(CLOCK_MONOTONIC);
    work_offset_ns -= read_clock_ns(CLOCK_THREAD_CPUTIME_ID);
  }
  ++work_clocks;
}

WorkClock::~WorkClock() {
  --work_clocks;
}

std::optional<timespec> WorkClock::now() {
  if (work_clocks == 0) return std::nullopt;
  const std::int64_t ns = work_offset_ns + read_clock_ns(CLOCK_THREAD_CPUTIME_ID);
  return timespec{.tv_sec = ns / kNanosecondsPerSecond, .tv_nsec = ns % kNanosecondsPerSecond};
}

}  // namespace quorate::testing
