#include "clients/child/supervisor.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>

namespace quorate::child {
namespace {

using Action = Decision::Action;
using Condition = Observation::Condition;

// As a shell reports SIGKILL.
constexpr std::uint8_t kKilledCode = 128 + SIGKILL;

bool has_stopped(const Observation& seen) {
  return seen.condition == Condition::ended || seen.condition == Condition::unstartable;
}

bool is_asked_to_end(const Observation& seen) {
  return seen.request != Observation::Request::none;
}

}  // namespace

Decision Supervisor::step(Millis now, const Observation& seen) {
  if (seen.is_changed) {
    failures_ = {};
    follows_change_ = true;
    if (state_ != State::stopping) time_ = now;
  }
  if (state_ == State::given_up) return {};
  if (state_ == State::stopping) return await_end(now, seen);
  if (state_ == State::pausing && has_stopped(seen))
    return is_asked_to_end(seen) ? give_up({.action = Action::end}) : resume(now, seen);
  return watch(now, seen);
}

bool Supervisor::is_due(Millis now, bool is_gone) const {
  return state_ == State::pausing && now >= (is_gone ? time_ : std::max(time_, stuck_at_));
}

std::string Supervisor::describe_pause() const {
  return fmt::format("Failures in a row on this host: {}. The next start is in {} s.",
                     failures_.count(),
                     std::chrono::round<std::chrono::seconds>(failures_.pause()).count());
}

Decision Supervisor::watch(Millis now, const Observation& seen) {
  if (has_stopped(seen)) return note_end(now, seen, {.exit_code = seen.exit_code});
  if (is_asked_to_end(seen) || seen.condition == Condition::hung) return begin_stop(now, seen);
  if (seen.condition != Condition::working) {
    state_ = State::starting;
    return {.action = seen.condition == Condition::absent ? Action::start : Action::none};
  }
  if (state_ != State::running) time_ = now;
  state_ = State::running;
  if (now - time_ >= FailureStreak::kLongestPause) {
    failures_ = {};
    follows_change_ = false;
  }
  return {};
}

// Many programs take a second signal as an order to skip their clean-up.
Decision Supervisor::begin_stop(Millis now, const Observation& seen) {
  state_ = State::stopping;
  time_ = now + seen.stop_timeout;
  return {.action =
              seen.request == Observation::Request::relayed ? Action::none : Action::terminate};
}

// A move may follow a signal that had no time limit.
Decision Supervisor::await_end(Millis now, const Observation& seen) {
  time_ = std::min(time_, now + seen.stop_timeout);
  if (has_stopped(seen)) return note_end(now, seen, {.exit_code = seen.exit_code});
  if (now < time_) return {};
  return note_end(now, seen, {.exit_code = kKilledCode, .is_overdue = true});
}

Decision Supervisor::note_end(Millis now, const Observation& seen, Decision end) {
  end.action = Action::end;
  if (is_asked_to_end(seen) || (!restarts_ && end.exit_code == 0)) {
    failures_ = {};
    return give_up(end);
  }
  failures_.add(now, end.exit_code);
  if (!restarts_) return give_up(end);
  state_ = State::pausing;
  time_ = now + failures_.pause();
  stuck_at_ = now + kMaxKillTime;
  end.action = Action::pause;
  return end;
}

Decision Supervisor::resume(Millis now, const Observation& seen) {
  if (!is_due(now, seen.is_gone)) return {};
  if (!seen.is_gone) {
    // They keep their locks on this mount, so only a new ownership can run the command, even on
    // this host. But during an outage, they may just be waiting for a commit.
    stuck_at_ = now + kMaxKillTime;
    return seen.can_commit ? give_up({.action = Action::yield}) : Decision();
  }
  if (should_yield(seen)) return give_up({.action = Action::yield});
  state_ = State::starting;
  return {.action = Action::start};
}

// Each host gets one try, so a fault that all have had stays with the last.
bool Supervisor::should_yield(const Observation& seen) const {
  if (!failures_.has_ended_turn() || follows_change_ || !seen.is_proven) return false;
  if (!seen.others_work) return seen.successors.has_untried;
  return seen.condition == Condition::unstartable && seen.successors.has_ready_untried;
}

Decision Supervisor::give_up(Decision last) {
  state_ = State::given_up;
  return last;
}

}  // namespace quorate::child
