#include "tests/idle_clock.hpp"

#include <dirent.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdlib>
#include <ctime>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>

namespace quorate::testing {
namespace {

using std::chrono::milliseconds;
using std::chrono::nanoseconds;

// Each tick reads a file for every thread, so shorter ones would keep a core busy.
constexpr milliseconds kTick{4};
// A tick that comes late makes up for no more than this, since the process may have worked.
constexpr milliseconds kLongestTick{10};

// Zero while there is no IdleClock.
constinit std::atomic<nanoseconds> idle_now{};

int read_real_clock(clockid_t clock, timespec* now) {
  static const auto real =
      reinterpret_cast<int (*)(clockid_t, timespec*)>(dlsym(RTLD_NEXT, "clock_gettime"));
  return real(clock, now);
}

nanoseconds duration_of(const timespec& time) {
  return std::chrono::seconds(time.tv_sec) + nanoseconds(time.tv_nsec);
}

timespec timespec_of(nanoseconds time) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time);
  return {.tv_sec = seconds.count(), .tv_nsec = (time - seconds).count()};
}

nanoseconds real_now() {
  timespec now{};
  read_real_clock(CLOCK_MONOTONIC, &now);
  return duration_of(now);
}

// Returns true if the thread runs, waits for a core or waits for the disk: see proc_pid_stat(5).
bool is_at_work(DIR* threads, const std::string& id) {
  const int directory = ::dirfd(threads);
  if (directory < 0) return true;
  const int file = ::openat(directory, (id + "/stat").c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return false;
  std::array<char, 64> start{};
  const ssize_t size = ::read(file, start.data(), start.size());
  ::close(file);
  const std::string_view text(start.data(), std::max<ssize_t>(size, 0));
  return text.contains(") R ") || text.contains(") D ");
}

bool do_others_sleep(DIR* threads) {
  const std::string self = std::to_string(::gettid());
  ::rewinddir(threads);
  while (const dirent* const entry = ::readdir(threads)) {
    const std::string id = entry->d_name;
    if (id != self && !id.starts_with('.') && is_at_work(threads, id)) return false;
  }
  return true;
}

void tick_while_idle(const std::stop_token& stop) {
  const std::unique_ptr<DIR, int (*)(DIR*)> threads(::opendir("/proc/self/task"), ::closedir);
  if (!threads) throw std::runtime_error("An IdleClock needs /proc.");
  while (!stop.stop_requested()) {
    const nanoseconds before = real_now();
    std::this_thread::sleep_for(kTick);
    if (!do_others_sleep(threads.get())) continue;
    const auto passed = std::chrono::floor<milliseconds>(real_now() - before);
    idle_now = idle_now.load() + std::min(passed, kLongestTick);
  }
}

}  // namespace

IdleClock::IdleClock() {
  if (idle_now.load() != nanoseconds()) throw std::logic_error("An IdleClock exists already.");
  idle_now = real_now();
  ticker_ = std::jthread(tick_while_idle);
}

IdleClock::~IdleClock() {
  ticker_ = {};
  idle_now = nanoseconds();
}

void IdleClock::let_pass(milliseconds time) {
  // The further ticks show that the timers of the last moment have run too.
  const auto end = std::chrono::steady_clock::now() + time + 2 * kLongestTick;
  while (std::chrono::steady_clock::now() < end) std::this_thread::sleep_for(kTick);
}

}  // namespace quorate::testing

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming)
extern "C" {

// Replaces the system's function.
int clock_gettime(clockid_t clock, timespec* now) noexcept {
  const std::chrono::nanoseconds idle = quorate::testing::idle_now;
  if (clock != CLOCK_MONOTONIC || idle.count() == 0)
    return quorate::testing::read_real_clock(clock, now);
  *now = quorate::testing::timespec_of(idle);
  return 0;
}

// The linker's --wrap leads calls here, and leaves a sanitizer its own replacement.
int __real_pthread_cond_clockwait(pthread_cond_t*, pthread_mutex_t*, clockid_t, const timespec*);

// The kernel knows only the real time, in which the deadline may be long past. The caller reads the
// clock afterwards, and takes an early return for a spurious one.
int __wrap_pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex,
                                  clockid_t clock, const timespec* deadline) {
  namespace testing = quorate::testing;
  using std::chrono::nanoseconds;
  const nanoseconds idle = testing::idle_now;
  if (clock != CLOCK_MONOTONIC || idle.count() == 0 || testing::duration_of(*deadline) <= idle)
    return __real_pthread_cond_clockwait(condition, mutex, clock, deadline);
  const nanoseconds left = std::clamp<nanoseconds>(testing::duration_of(*deadline) - idle,
                                                   testing::kTick, std::chrono::hours(1));
  const timespec real_deadline = testing::timespec_of(testing::real_now() + left);
  return __real_pthread_cond_clockwait(condition, mutex, clock, &real_deadline);
}
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)
