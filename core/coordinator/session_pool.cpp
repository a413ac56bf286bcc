#include "core/coordinator/session_pool.hpp"

#include <algorithm>
#include <chrono>

namespace quorate {
namespace {

template <typename Idle>
auto take_last_used(Idle& idle) {
  auto taken = std::move(idle.back().first);
  idle.pop_back();
  return taken;
}

// The last ones are used first, so those that are too many stay at the front.
template <typename Idle>
void take_unused(Idle& idle, Idle& unused) {
  constexpr std::chrono::seconds kIdleTime{10};
  const Deadline long_ago = std::chrono::steady_clock::now() - kIdleTime;
  while (!idle.empty() && idle.front().second < long_ago) {
    unused.push_back(std::move(idle.front()));
    idle.pop_front();
  }
}

}  // namespace

SessionPool::SessionPool(const SharedOptions& options, std::unique_ptr<StorageEngine> first)
    : options_(options), own_(std::move(first)) {
  note(own_->get_version());
}

Result<std::unique_ptr<StorageEngine>> SessionPool::borrow_session() {
  MutexLock lock(mutex_);
  if (!sessions_.empty()) return take_last_used(sessions_);
  lock.unlock();
  return options_.open();
}

void SessionPool::give_back(std::unique_ptr<StorageEngine> session) {
  note(session->get_version());
  const MutexLock lock(mutex_);
  sessions_.emplace_back(std::move(session), std::chrono::steady_clock::now());
}

Result<std::unique_ptr<Reader>> SessionPool::borrow_reader() {
  MutexLock lock(mutex_);
  if (!readers_.empty()) return take_last_used(readers_);
  lock.unlock();
  return own_->open_reader();
}

void SessionPool::give_back(std::unique_ptr<Reader> reader) {
  const MutexLock lock(mutex_);
  readers_.emplace_back(std::move(reader), std::chrono::steady_clock::now());
}

void SessionPool::close_idle() {
  // They are closed after the lock is released.
  Idle<StorageEngine> sessions;
  Idle<Reader> readers;
  const MutexLock lock(mutex_);
  take_unused(sessions_, sessions);
  take_unused(readers_, readers);
}

void SessionPool::note(Position position) {
  std::uint64_t known = index_;
  while (known < position.index && !index_.compare_exchange_weak(known, position.index)) {
  }
  term_ = std::max<std::uint64_t>(term_, position.term);
}

}  // namespace quorate
