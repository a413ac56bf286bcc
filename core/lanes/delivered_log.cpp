#include "core/lanes/delivered_log.hpp"

#include <utility>
#include <vector>

#include "core/replica/read_service.hpp"

namespace quorate {
namespace {

std::unexpected<Error> stopped_waiting() {
  return fail(ErrorCode::node_unavailable,
              "The node stopped before the request was done. Retry shortly.");
}

}  // namespace

Position DeliveredLog::position() const {
  const std::lock_guard lock(mutex_);
  return position_;
}

void DeliveredLog::when_reached(Index index, std::int64_t deadline_us, Done done) {
  if (index_ >= index) return done({});
  Result<void> result;
  {
    const std::lock_guard lock(mutex_);
    if (is_closed_) {
      result = stopped_waiting();
    } else if (waiters_.size() >= node_.limits().waiting_reads) {
      result = fail(ErrorCode::overloaded, "Too many reads are waiting. Retry shortly.");
    } else if (index_ < index) {
      waiters_.emplace(index, Waiter{.deadline_us = deadline_us, .done = std::move(done)});
      return;
    }
  }
  done(std::move(result));
}

void DeliveredLog::advance(Position handed) {
  std::unique_lock lock(mutex_);
  position_ = handed;
  index_ = position_.index;
  std::vector<Done> ready;
  while (!waiters_.empty() && waiters_.begin()->first <= position_.index)
    ready.push_back(std::move(waiters_.extract(waiters_.begin()).mapped().done));
  lock.unlock();
  for (Done& done : ready) done({});
}

void DeliveredLog::expire(std::int64_t now_us, bool is_disk_full) {
  std::multimap<Index, Waiter> late;
  std::unique_lock lock(mutex_);
  for (auto waiter = waiters_.begin(); waiter != waiters_.end();) {
    const auto each = waiter++;
    if (each->second.deadline_us <= now_us) late.insert(waiters_.extract(each));
  }
  lock.unlock();
  for (auto& [index, waiter] : late)
    waiter.done(fail(stale_read(node_.id(), index_, index, is_disk_full)));
}

void DeliveredLog::close() {
  std::unique_lock lock(mutex_);
  is_closed_ = true;
  auto all = std::exchange(waiters_, {});
  lock.unlock();
  for (auto& [index, waiter] : all) waiter.done(stopped_waiting());
}

}  // namespace quorate
