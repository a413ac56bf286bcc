#include "engines/sqlite/base/request_limits.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <ctime>
#include <utility>

#include "core/runtime/time_slices.hpp"

namespace quorate {
namespace {

// A request may use this much without taking it from the shared budget, so that small requests
// still work when others have used that up.
constexpr std::size_t kFreeBytes = 1024UL * 1024;
// How long a request that is over still gets memory. Some of SQLite's loops allocate little, and
// would take minutes to use up overtime_memory_bytes.
constexpr std::int64_t kOvertimeUs = 200'000;

thread_local RequestGuard* counting = nullptr;
thread_local bool is_allocating = false;
// Where this thread's stack was when it began its first request.
thread_local std::intptr_t stack_begin = 0;
// SQLite limits how deep each expression, query and trigger is, but not all of them together. This
// is far less than a thread has, so whatever a request could compile, Quorate's own SQL can too.
constexpr std::intptr_t kMaxStackBytes = 3L * 1024 * 1024;
// SQLite's own allocator.
sqlite3_mem_methods platform;

}  // namespace

bool is_nested_too_deeply() {
  const auto here = reinterpret_cast<std::intptr_t>(__builtin_frame_address(0));
  if (counting == nullptr || stack_begin - here <= kMaxStackBytes) return false;
  return counting->stop(ErrorCode::limit_exceeded,
                        "The statement, or a view or trigger, is nested too deeply.");
}

bool is_within_allocator() {
  return is_allocating;
}

void RequestGuard::begin(RequestLimits limits) {
  limits_ = std::move(limits);
  has_request_ = true;
  looked_at_ = 0;
  overtime_ends_us_ = 0;
  refusal_.reset();
  used_ = 0;
}

void RequestGuard::end() {
  limits_ = {};
  has_request_ = false;
  // The connection's next work may not belong to a client.
  refusal_.reset();
  share_.release();
}

bool RequestGuard::stop(ErrorCode code, const char* message) {
  if (!refusal_) refusal_ = Error{.code = code, .message = message};
  return true;
}

bool RequestGuard::is_over() {
  if (refusal_) return true;
  const auto is_set = [](const std::atomic<bool>* flag) {
    return flag != nullptr && flag->load(std::memory_order_relaxed);
  };
  if (is_set(&cancelled_) || is_set(limits_.is_abandoned))
    return stop(ErrorCode::statement_timeout,
                "The statement was interrupted: its client is no longer waiting.");
  if (limits_.deadline != Deadline::max() && std::chrono::steady_clock::now() > limits_.deadline)
    return stop(ErrorCode::statement_timeout, "The statement ran longer than its time limit.");
  if (limits_.stop) refusal_ = limits_.stop();
  return refusal_.has_value();
}

bool RequestGuard::is_over_throttled() {
  if (refusal_) return true;
  timespec now{};
  clock_gettime(CLOCK_MONOTONIC_COARSE, &now);
  const std::int64_t tick = now.tv_sec * 1'000'000'000 + now.tv_nsec;
  return std::exchange(looked_at_, tick) != tick && is_over();
}

bool RequestGuard::is_over_after_pause() {
  if (std::exchange(paused_at_, looked_at_) != looked_at_ && has_request_ && !refusal_) {
    // Otherwise, only the allocator might ever call RequestLimits::stop.
    if (limits_.stop && is_over()) return true;
    share_processor();
  }
  return is_over_throttled();
}

bool RequestGuard::take(std::size_t bytes) {
  if (is_nested_too_deeply()) return false;
  used_ += static_cast<std::ptrdiff_t>(bytes);
  const auto own = static_cast<std::size_t>(std::max<std::ptrdiff_t>(used_, 0));
  is_allocating = true;
  const bool must_stop = is_over_throttled();
  is_allocating = false;
  if (!must_stop && hold(share_, own - std::min(own, kFreeBytes), own)) return true;
  if (bytes <= limits_.last_bytes && has_overtime_left()) {
    limits_.last_bytes -= bytes;
    return true;
  }
  give_back(bytes);
  return false;
}

// Counts the thread's own time, so that a busy machine does not use it up.
bool RequestGuard::has_overtime_left() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  const std::int64_t now_us = now.tv_sec * 1'000'000 + now.tv_nsec / 1'000;
  if (overtime_ends_us_ == 0) overtime_ends_us_ = now_us + kOvertimeUs;
  return now_us < overtime_ends_us_;
}

bool RequestGuard::hold(MemoryShare& share, std::size_t bytes, std::size_t own) {
  const bool is_within = own <= limits_.memory_bytes;
  if ((is_within && share.grow_to(bytes)) || !has_request_) return true;
  if (is_within) {
    stop(ErrorCode::overloaded,
         "Other requests use the memory that there is for results. Retry after 1 s.");
  } else {
    stop(ErrorCode::limit_exceeded,
         "The statement needs more memory than one request may use (see "
         "--max-result-memory-bytes).");
  }
  return false;
}

RequestGuard::Scope::Scope(RequestGuard& guard)
    : outer_(std::exchange(counting,
                           guard.limits_.memory_bytes == std::numeric_limits<std::size_t>::max()
                               ? nullptr
                               : &guard)) {
  if (stack_begin == 0) stack_begin = reinterpret_cast<std::intptr_t>(__builtin_frame_address(0));
}

RequestGuard::Scope::Scope() : outer_(std::exchange(counting, nullptr)) {}

RequestGuard::Scope::~Scope() {
  counting = outer_;
}

// SQLite's allocator, which first asks the current thread's guard.
struct CountedMemory {
  static void* allocate(int bytes) {
    if (counting != nullptr && !counting->take(static_cast<std::size_t>(bytes))) return nullptr;
    return platform.xMalloc(bytes);
  }

  static void release(void* memory) {
    if (counting != nullptr && memory != nullptr) counting->give_back(size_of(memory));
    platform.xFree(memory);
  }

  static void* resize(void* memory, int bytes) {
    if (counting == nullptr) return platform.xRealloc(memory, bytes);
    const std::size_t before = size_of(memory);
    // Both blocks exist while the data moves.
    if (!counting->take(static_cast<std::size_t>(bytes))) return nullptr;
    void* const moved = platform.xRealloc(memory, bytes);
    counting->give_back(moved != nullptr ? before : static_cast<std::size_t>(bytes));
    return moved;
  }

  static std::size_t size_of(void* memory) {
    return static_cast<std::size_t>(platform.xSize(memory));
  }
};

int install_counted_memory() {
  const int code = sqlite3_config(SQLITE_CONFIG_GETMALLOC, &platform);
  if (code != SQLITE_OK) return code;
  sqlite3_mem_methods counted = platform;
  counted.xMalloc = &CountedMemory::allocate;
  counted.xFree = &CountedMemory::release;
  counted.xRealloc = &CountedMemory::resize;
  return sqlite3_config(SQLITE_CONFIG_MALLOC, &counted);
}

}  // namespace quorate
