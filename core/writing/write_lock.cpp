#include "core/writing/write_lock.hpp"

#include <algorithm>
#include <chrono>

#include "core/commands/page_command.hpp"
#include "core/runtime/executor.hpp"
#include "core/writing/maintenance.hpp"

namespace quorate {
namespace {

constexpr int kMostHalvings = 3;
// For how long an abandoned lock counts.
constexpr std::int64_t kSilenceMemoryUs = 10'000'000;

std::string user_of_step(const Transaction& step) {
  return step.login ? step.login->user : std::string();
}

Digest progress_before(const Transaction& step) {
  Digest progress = step.lock.progress;
  for (std::size_t i = 0, end = first_new(step); i < end; ++i)
    progress = progress_after(progress, step.statements[i].repetition.value_or(Repetition{}));
  return progress;
}

}  // namespace

WriteLock::WriteLock(const CoreLimits& limits)
    : silence_(limits.turn_silence), time_(limits.turn_time) {}

bool WriteLock::is_holder(const Transaction& step) const {
  return holder_ && step.lock.id == holder_->id && user_of_step(step) == holder_->user;
}

bool WriteLock::may_continue(const Transaction& step) const {
  if (!holder_ || !is_holder(step)) return false;
  const Digest progress = progress_before(step);
  return progress == holder_->progress || progress == holder_->progress_at_success;
}

void WriteLock::note(const Transaction& step, const Result<TransactionResult>& result,
                     std::int64_t now_us, const NodeId& via) {
  const bool fails_replay =
      !result && !is_continuation(step) && result.error().statement.value_or(0) < first_new(step);
  const bool goes_on = is_only_tried(step) || (result && keeps_lock(step));
  if (!goes_on || fails_replay) {
    if (result && is_of_silent_user(step)) silent_user_.reset();
    return end();
  }
  if (now_us - silent_since_us_ > kSilenceMemoryUs) silent_user_.reset();
  // The time of a replay does not count.
  if (!holder_) holder_ = {.id = step.lock.id, .user = user_of_step(step), .since_us = now_us};
  if (step.key) holder_->key = step.key->key;
  holder_->last_step_us = now_us;
  holder_->via = via;
  holder_->has_changed_schema |= result && changes_schema(step);
  holder_->holds_writer = holds_writer(step);
  if (holder_->holds_writer) holder_->since_us = now_us;
  holder_->progress = progress_before(step);
  if (!is_continuation(step)) holder_->progress_at_success = holder_->progress;
  for (const Repetition& answered :
       result ? answers_of(step, *result) : answers_of(step, result.error()))
    holder_->progress = progress_after(holder_->progress, answered);
  if (result) holder_->progress_at_success = holder_->progress;
}

std::int64_t WriteLock::held_until_us() const {
  if (!holder_) return 0;
  if (holder_->holds_writer) return holder_->since_us + std::max(to_us(silence_), to_us(time_));
  const int halvings = silent_user_ == holder_->user ? halvings_ : 0;
  const std::int64_t silent_us = holder_->last_step_us + (to_us(silence_) >> halvings);
  return has_changed_schema() ? silent_us : std::min(silent_us, holder_->since_us + to_us(time_));
}

bool WriteLock::is_overdue(std::int64_t now_us) const {
  return holder_ && !holder_->holds_writer && !has_changed_schema() &&
         now_us >= holder_->since_us + to_us(time_);
}

bool WriteLock::is_expired(std::int64_t now_us) const {
  return holder_ &&
         now_us - holder_->since_us > std::chrono::microseconds(kLongestTransaction).count();
}

bool WriteLock::set_aside(std::int64_t now_us) {
  if (!holder_) return false;
  const bool is_silent = !is_overdue(now_us) || now_us >= holder_->last_step_us + to_us(silence_);
  if (is_silent) {
    halvings_ = silent_user_ == holder_->user ? std::min(halvings_ + 1, kMostHalvings) : 1;
    silent_user_ = holder_->user;
    silent_since_us_ = now_us;
  }
  end();
  return is_silent;
}

bool WriteLock::is_of_silent_user(const Transaction& step) const {
  return is_step(step) && silent_user_ == user_of_step(step);
}

}  // namespace quorate
