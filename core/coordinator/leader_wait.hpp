// Lets requests wait until a leader is known, for as long as that makes sense.
//
// Thread-safe. Tasks run on the executor.
#pragma once

#include <atomic>
#include <map>
#include <memory>

#include "core/coordinator/process_nodes.hpp"
#include "core/runtime/executor.hpp"

namespace quorate {

class LeaderWait : public std::enable_shared_from_this<LeaderWait> {
 public:
  LeaderWait(Executor& executor, std::shared_ptr<const ProcessNodes> nodes)
      : executor_(executor), nodes_(std::move(nodes)) {}

  // Runs the task after the pause between two attempts.
  void later(Task task);
  // Runs `then` once a leader is known or the deadline has passed. There is one timer, no matter
  // how many tasks wait.
  void wait_for_leader(std::int64_t deadline_us, Task then);
  bool may_wait_until(std::int64_t deadline_us) const;
  // Returns the error for a request that may not wait. See Submission::in_doubt.
  Error leaderless(bool in_doubt) const;

  // From now on, nobody waits, because this process is stopping.
  void drain() { is_draining_ = true; }
  bool is_draining() const { return is_draining_; }

 private:
  std::optional<Error> reason_not_to_wait() const;
  void look_for_leader();

  Executor& executor_;
  const std::shared_ptr<const ProcessNodes> nodes_;
  std::atomic<bool> is_draining_ = false;
  Mutex mutex_;
  // By deadline.
  std::multimap<std::int64_t, Task> waiting_ GUARDED_BY(mutex_);
};

}  // namespace quorate
