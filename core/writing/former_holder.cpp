#include "core/writing/former_holder.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "core/data/turn_step.hpp"
#include "core/pages/page_step.hpp"

namespace quorate {
namespace {

// Its next step has usually been waiting for a leader, like all the others.
constexpr std::chrono::microseconds kLongestPatience{250'000};

}  // namespace

FormerHolder::FormerHolder(const CoreLimits& limits)
    : patience_us_(
          std::min(kLongestPatience, std::chrono::microseconds(limits.turn_silence) / 2).count()) {}

void FormerHolder::note_term(Term term, std::int64_t now_us) {
  if (std::exchange(term_, term) == term) return;
  turn_ = 0;
  until_us_ = now_us + patience_us_;
}

bool FormerHolder::may_have_sent(const Transaction& step) const {
  return turn_ == 0 ? is_step(step) && (is_continuation(step) || has_held_lock(step))
                    : step.lock.id == turn_;
}

void FormerHolder::note(const Transaction& step, std::int64_t now_us) {
  if (!is_continuation(step)) {
    until_us_ = 0;
  } else if (std::exchange(turn_, step.lock.id) == 0) {
    until_us_ = now_us + patience_us_;
  }
}

}  // namespace quorate
