// Limits what one client request may use on a SQLite connection: time, and the memory that SQLite
// allocates for it.
//
// SQLite checks the time every few dozen instructions, but not while it compiles a statement or
// runs a function. It allocates memory in all three cases, so a request that has run out of time or
// memory, and keeps allocating, is refused more. The statement then fails with SQLITE_NOMEM, and
// the guard knows the reason.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <optional>

#include "base/util/error.hpp"
#include "base/util/memory_budget.hpp"
#include "protocol/sql/query.hpp"

namespace quorate {

// Total amount that a request may still allocate once it is over. Almost every request is
// interrupted long before it has used this up, and then ends normally. Without any memory, some
// versions of SQLite crash. Tests set this to 0.
inline std::size_t overtime_memory_bytes = 16UL * 1024 * 1024;

struct RequestLimits {
  Deadline deadline = Deadline::max();
  // Limit for SQLite's own memory. Without one, nothing is counted or refused.
  std::size_t memory_bytes = std::numeric_limits<std::size_t>::max();
  std::size_t last_bytes = overtime_memory_bytes;
  // Set when nothing waits for the result any more.
  const std::atomic<bool>* is_abandoned = nullptr;
  // Returns why the request must stop, or nullopt if it may go on. Called every few thousand
  // instructions.
  std::function<std::optional<Error>()> stop = {};
};

// Enforces the limits of requests on one connection. Used by one thread at a time, except for
// cancel().
class RequestGuard {
 public:
  RequestGuard() = default;
  RequestGuard(const RequestGuard&) = delete;
  RequestGuard& operator=(const RequestGuard&) = delete;

  void begin(RequestLimits limits);
  void end();
  // False while the connection does work of Quorate's own, such as applying changes, which must not
  // fail.
  bool has_request() const { return has_request_; }
  // For a request that runs in several parts.
  void set_deadline(Deadline deadline) {
    limits_.deadline = deadline;
    looked_at_ = 0;
  }

  // Stops everything that runs on the connection, now and later. Any thread.
  void cancel() noexcept { cancelled_ = true; }

  // Returns true if the request must be interrupted.
  bool is_over();
  // Same as is_over(), but notices a new reason only every few milliseconds, which makes it cheap
  // enough to be called every microsecond.
  bool is_over_throttled();
  // The same, but a long query may first pause for others (core/runtime/time_slices.hpp). Not for
  // the allocator, which SQLite calls under locks that all connections share.
  bool is_over_after_pause();
  // Ends the request with this error, unless it has another one already. Returns true.
  bool stop(ErrorCode code, const char* message);
  // Why the guard has stopped the request; nullopt if it has not.
  const std::optional<Error>& refusal() const { return refusal_; }

  // Accounts for memory that a request uses outside of SQLite. `bytes` is the total taken from the
  // shared budget, and `own` the part that belongs to this request and counts against its limit.
  // Returns false if the request is refused the memory, as it would be for SQLite's. Never refuses
  // anything without a request.
  bool hold(MemoryShare& share, std::size_t bytes, std::size_t own);

  // While this exists, SQLite's allocations on this thread are counted, and refused beyond the
  // limits.
  class Scope {
   public:
    explicit Scope(RequestGuard& guard);
    // Counts nothing, for work that must not fail.
    Scope();
    ~Scope();
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

   private:
    RequestGuard* const outer_;
  };

 private:
  friend struct CountedMemory;

  bool take(std::size_t bytes);
  bool has_overtime_left();
  void give_back(std::size_t bytes) { used_ -= static_cast<std::ptrdiff_t>(bytes); }

  RequestLimits limits_;
  bool has_request_ = false;
  std::atomic<bool> cancelled_ = false;
  std::optional<Error> refusal_;
  // May be negative, because a request can free what an earlier one has left in a cache.
  std::ptrdiff_t used_ = 0;
  MemoryShare share_;
  // Time of the last check by is_over_throttled(), from a coarse clock.
  std::int64_t looked_at_ = 0;
  // Its value at the last chance to pause.
  std::int64_t paused_at_ = 0;
  // In the thread's CPU time; 0 while the request is not over.
  std::int64_t overtime_ends_us_ = 0;
};

// Begins a request on a connection, and ends it at the end of the scope.
class GuardedRequest {
 public:
  GuardedRequest(RequestGuard& guard, RequestLimits limits) : guard_(guard) {
    guard_.begin(std::move(limits));
  }
  ~GuardedRequest() { guard_.end(); }
  GuardedRequest(const GuardedRequest&) = delete;
  GuardedRequest& operator=(const GuardedRequest&) = delete;

 private:
  RequestGuard& guard_;
};

// Lets a function that SQLite cannot interrupt check the guard. Counts the function's steps, which
// take a few nanoseconds each, and asks the guard now and then.
class GuardedWork {
 public:
  explicit GuardedWork(RequestGuard& guard) : guard_(guard) {}

  // Returns false once the request is over. The function must then end with SQLITE_INTERRUPT.
  bool spend(std::size_t steps) {
    steps_ += steps;
    if (steps_ < kStepsBetweenChecks) return !is_over_;
    steps_ = 0;
    is_over_ = is_over_ || guard_.is_over_after_pause() || guard_.is_over();
    return !is_over_;
  }
  bool is_over() const { return is_over_; }

 private:
  static constexpr std::size_t kStepsBetweenChecks = 100'000;

  RequestGuard& guard_;
  std::size_t steps_ = 0;
  bool is_over_ = false;
};

// Returns true, and ends the request that this thread runs, if it has used too much of the stack.
bool is_nested_too_deeply();
// For RequestLimits::stop. Whether SQLite's allocator has called it. SQLite may then hold global
// locks, so no other connection may be used.
bool is_within_allocator();

// Makes SQLite's allocator ask the guards. Must be called before SQLite is first used. Returns
// SQLite's result code.
int install_counted_memory();

}  // namespace quorate
