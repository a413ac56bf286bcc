#include "server/http/fair_loop.hpp"

#include <boost/asio/dispatch.hpp>
#include <boost/asio/post.hpp>

namespace quorate {

std::shared_ptr<FairLoop::Seat> FairLoop::take_seat() {
  std::unique_lock lock(mutex_);
  if (free_seats_.empty()) free_seats_.push_back(&seats_.emplace_back(*this));
  Seat* const seat = free_seats_.back();
  free_seats_.pop_back();
  lock.unlock();
  return {seat, [this](Seat* left) {
            left->tenant = kNoTenant;
            const std::lock_guard returning(mutex_);
            free_seats_.push_back(left);
          }};
}

void FairLoop::run_in_turn(Tenant tenant, Task handler, bool may_block) {
  std::unique_lock lock(mutex_);
  handlers_.push(tenant, std::move(handler));
  start_next(std::move(lock), may_block);
}

// Each handler that ends starts another, so a tenant whose handlers wait always has one running.
// That needs a limit that stays the same when contention ends.
void FairLoop::start_next(std::unique_lock<std::mutex> lock, bool may_block) {
  auto next = handlers_.start(Contention::contended_share_of(threads_));
  lock.unlock();
  if (!next) return;
  auto run = [this, started = std::move(*next)]() mutable {
    const TenantScope scope(started.tenant);
    started.item();
    std::unique_lock finishing(mutex_);
    handlers_.finish(started.tenant);
    start_next(std::move(finishing), false);
  };
  if (may_block) return boost::asio::dispatch(io_, std::move(run));
  boost::asio::post(io_, std::move(run));
}

}  // namespace quorate
