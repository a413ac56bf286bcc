#include "core/writing/former_holder.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/commands/page_command.hpp"
#include "core/data/write_lock_steps.hpp"

namespace quorate {
namespace {

// Its next step has usually been waiting for a leader, like all the others.
constexpr std::chrono::microseconds kLongestPatience{250'000};

}  // namespace

FormerHolder::FormerHolder(const CoreLimits& limits) : silence_(limits.turn_silence) {}

std::int64_t FormerHolder::patience_us() const {
  return std::min(kLongestPatience, std::chrono::microseconds(*silence_) / 2).count();
}

void FormerHolder::note_term(Term term, std::int64_t now_us) {
  if (std::exchange(term_, term) == term) return;
  has_heard_one_ = false;
  known_.clear();
  failed_.clear();
  until_us_ = now_us + patience_us();
}

bool FormerHolder::goes_first(const Transaction& step, bool overlaps, std::int64_t now_us) const {
  if (!is_step(step)) return false;
  const bool is_known = known_.contains(step.lock.id);
  if (now_us >= until_us_) return is_known && !is_continuation(step);
  if (is_continuation(step) || has_held_lock(step)) return true;
  if (!overlaps) return is_known;
  return !is_only_tried(step) && (is_known || first_new(step) != 0) &&
         !failed_.contains(step.lock.id);
}

void FormerHolder::note(const Transaction& step, bool overlaps, std::int64_t now_us) {
  if (is_continuation(step)) {
    known_.insert(step.lock.id);
    if (!std::exchange(has_heard_one_, true)) until_us_ = now_us + patience_us();
    return;
  }
  known_.erase(step.lock.id);
  if (!overlaps) until_us_ = 0;
}

bool FormerHolder::retries(const Transaction& step, const Result<TransactionResult>& result,
                           std::int64_t now_us) {
  if (result) failed_.clear();
  if (result || now_us >= until_us_ || !is_answer(result.error().code) || is_only_tried(step) ||
      first_new(step) == 0)
    return false;
  known_.insert(step.lock.id);
  failed_.insert(step.lock.id);
  return true;
}

}  // namespace quorate
