// An event loop whose threads serve databases in turn. Under contention, only a few handlers of one
// database are in Asio's queue or running, however many connections it has. The rest wait here.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <boost/asio/execution.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/require.hpp>
#include <deque>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "core/runtime/contention.hpp"
#include "core/runtime/executor.hpp"
#include "core/runtime/tenant_queue.hpp"

namespace quorate {

class FairLoop {
 public:
  // Says for whom a connection works at the moment. It stays valid as long as the loop, because
  // copies of an executor may outlive their connection.
  struct Seat {
    FairLoop& loop;
    std::atomic<Tenant> tenant = kNoTenant;
  };

  // `threads`: how many usually run it, at least two.
  explicit FairLoop(std::size_t threads) : threads_(threads), io_(static_cast<int>(threads)) {}

  boost::asio::io_context& io() { return io_; }
  // Once the result is released, another connection may get the seat.
  std::shared_ptr<Seat> take_seat();
  // Runs the handler when it is the tenant's turn. With `may_block`, that may be inside the call.
  void run_in_turn(Tenant tenant, Task handler, bool may_block);

 private:
  void start_next(std::unique_lock<std::mutex> lock, bool may_block);

  const std::size_t threads_;
  // Guards the members below, except io_.
  std::mutex mutex_;
  std::deque<Seat> seats_;
  std::vector<Seat*> free_seats_;
  // Its destructor destroys connections, which release their seats.
  boost::asio::io_context io_;
  // Has at most one handler for each connection's strand.
  TenantQueue<Task> handlers_;
};

// The Asio executor under a connection's strand. It is a single pointer, with its properties in its
// type, so that any_io_executor can hold the strand without allocating.
template <bool MayBlock = true, bool IsWork = false>
class SeatExecutor {
  using Blocking = boost::asio::execution::blocking_t;
  using Work = boost::asio::execution::outstanding_work_t;

 public:
  explicit SeatExecutor(FairLoop::Seat* seat) noexcept : seat_(seat) {
    if (IsWork && seat_ != nullptr) on_work_started();
  }
  SeatExecutor(const SeatExecutor& other) noexcept : SeatExecutor(other.seat_) {}
  SeatExecutor(SeatExecutor&& other) noexcept : seat_(other.seat_) {
    if (IsWork) other.seat_ = nullptr;
  }
  SeatExecutor& operator=(SeatExecutor other) noexcept {
    std::swap(seat_, other.seat_);
    return *this;
  }
  ~SeatExecutor() {
    if (IsWork && seat_ != nullptr) on_work_finished();
  }
  bool operator==(const SeatExecutor&) const noexcept = default;

  boost::asio::io_context& query(boost::asio::execution::context_t) const noexcept {
    return seat_->loop.io();
  }
  Blocking query(Blocking) const noexcept {
    return MayBlock ? Blocking(Blocking::possibly) : Blocking(Blocking::never);
  }
  auto require(Blocking::possibly_t) const { return SeatExecutor<true, IsWork>(seat_); }
  auto require(Blocking::never_t) const { return SeatExecutor<false, IsWork>(seat_); }
  auto require(Work::tracked_t) const { return SeatExecutor<MayBlock, true>(seat_); }
  auto require(Work::untracked_t) const { return SeatExecutor<MayBlock, false>(seat_); }

  void on_work_started() const noexcept { plain().on_work_started(); }
  void on_work_finished() const noexcept { plain().on_work_finished(); }

  template <typename Handler>
  void execute(Handler&& handler) const {
    const Tenant tenant = seat_->tenant.load(std::memory_order_relaxed);
    process_contention.note(tenant);
    if (tenant != kNoTenant && process_contention.exists()) {
      seat_->loop.run_in_turn(tenant, std::forward<Handler>(handler), MayBlock);
    } else if constexpr (MayBlock) {
      plain().execute(std::forward<Handler>(handler));
    } else {
      boost::asio::require(plain(), Blocking::never).execute(std::forward<Handler>(handler));
    }
  }

 private:
  boost::asio::io_context::executor_type plain() const { return seat_->loop.io().get_executor(); }

  FairLoop::Seat* seat_;
};

}  // namespace quorate
