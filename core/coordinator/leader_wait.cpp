#include "core/coordinator/leader_wait.hpp"

#include <utility>
#include <vector>

#include "core/coordinator/leader_errors.hpp"

namespace quorate {

void LeaderWait::later(Task task) {
  constexpr std::int64_t kRetryUs = 5'000;
  executor_.post_at(executor_.now_us() + kRetryUs, std::move(task));
}

std::optional<Error> LeaderWait::reason_not_to_wait() const {
  return is_draining_ ? server_stopping() : nodes_->removal();
}

bool LeaderWait::may_wait_until(std::int64_t deadline_us) const {
  return executor_.now_us() < deadline_us && !reason_not_to_wait();
}

Error LeaderWait::leaderless(bool in_doubt) const {
  return in_doubt ? unanswered() : reason_not_to_wait().value_or(no_leader());
}

void LeaderWait::wait_for_leader(std::int64_t deadline_us, Task then) {
  const MutexLock lock(mutex_);
  if (waiting_.empty()) later([self = shared_from_this()] { self->look_for_leader(); });
  waiting_.emplace(deadline_us, std::move(then));
}

void LeaderWait::look_for_leader() {
  const bool is_over =
      reason_not_to_wait() || nodes_->with_leader([](DbNode&) {}) || nodes_->remote_leader();
  std::vector<Task> ready;
  {
    const MutexLock lock(mutex_);
    const auto end = is_over ? waiting_.end() : waiting_.upper_bound(executor_.now_us());
    for (auto each = waiting_.begin(); each != end; ++each)
      ready.push_back(std::move(each->second));
    waiting_.erase(waiting_.begin(), end);
    if (!waiting_.empty()) later([self = shared_from_this()] { self->look_for_leader(); });
  }
  for (Task& task : ready) task();
}

}  // namespace quorate
