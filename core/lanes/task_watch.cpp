#include "core/lanes/task_watch.hpp"

#include <utility>

namespace quorate {

bool TaskWatch::check(std::int64_t now_us) {
  if (has_progressed(now_us)) stall_watch_.beat();
  return stall_watch_.check(now_us);
}

bool TaskWatch::has_progressed(std::int64_t now_us) {
  constexpr std::int64_t kSampleUs = 1'000'000;
  // A busy machine gives a thread more, and one that only wakes up to wait again uses less.
  constexpr std::int64_t kWorkingShare = 50;
  const std::optional<Strand::RunningTask> task = strand_.running_task();
  if (!task || std::exchange(seen_task_, task->number) != task->number) {
    effort_.reset();
    return true;
  }
  if (stall_watch_.responds() || (effort_ && now_us - sampled_us_ < kSampleUs)) return false;
  const ThreadEffort effort = task->thread.effort();
  const std::optional<ThreadEffort> before = std::exchange(effort_, effort);
  const std::int64_t passed_us = now_us - std::exchange(sampled_us_, now_us);
  return before && (effort.bytes != before->bytes ||
                    effort.cpu_us - before->cpu_us >= passed_us / kWorkingShare);
}

}  // namespace quorate
