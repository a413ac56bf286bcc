#include "tests/volume/sim/history.hpp"

#include <algorithm>

#include "tests/volume/sim/system.hpp"

namespace quorate::volume::simulation {

Tick next_tick() {
  static Tick tick = 0;
  return ++tick;
}

Life::Life(std::uint64_t epoch, const Fingerprints& found) : epoch_(epoch) {
  for (std::size_t thread = 0; thread < kThreads; ++thread) {
    begin_call(thread, found.at(thread));
    end_call(thread);
  }
}

void Life::begin_call(std::size_t thread, const Digest& state_after) {
  calls_.at(thread).push_back({.state_after = state_after, .time = {.first = next_tick()}});
}

void Life::end_call(std::size_t thread) {
  const Tick now = next_tick();
  std::vector<Call>& calls = calls_.at(thread);
  for (auto call = calls.rbegin(); call != calls.rend() && call->time.last == kNotYet; ++call)
    call->time.last = now;
}

void Life::acknowledge(std::size_t thread) {
  Tick& acknowledged_at = calls_.at(thread).back().acknowledged_at;
  acknowledged_at = std::min(acknowledged_at, next_tick());
  if (found_by_next_ && !explains(*found_by_next_, {}))
    violate("a former owner acknowledges a call that its successor lacks");
}

std::vector<TickRange> Life::times_of(std::size_t thread, const Digest& state,
                                      TickRange copied) const {
  std::vector<TickRange> times;
  const std::vector<Call>& calls = calls_.at(thread);
  for (auto call = calls.begin(); call != calls.end() && call->time.first < copied.last; ++call) {
    if (call->acknowledged_at < copied.first) times.clear();
    if (call->state_after == state)
      times.push_back({call->time.first, call + 1 == calls.end() ? kNotYet : call[1].time.last});
  }
  return times;
}

bool Life::explains(const Fingerprints& found, TickRange copied) const {
  std::vector<TickRange> common{{.first = 0}};
  for (std::size_t thread = 0; thread < kThreads; ++thread) {
    std::vector<TickRange> narrowed;
    for (const TickRange& own : times_of(thread, found.at(thread), copied)) {
      for (const TickRange& other : common) {
        const TickRange both{std::max(own.first, other.first), std::min(own.last, other.last)};
        if (both.first <= both.last) narrowed.push_back(both);
      }
    }
    common = std::move(narrowed);
  }
  return !common.empty();
}

Life& History::begin_life(std::uint64_t epoch, const Fingerprints& found) {
  if (lives_.empty()) return lives_.emplace_back(epoch, found);
  Life& last = lives_.back();
  last.succeeded_at_ = next_tick();
  if (epoch == last.epoch_) {
    if (!last.explains(found, {.first = 0})) violate("a new owner finds a state that never was");
    if (!last.explains(found, {})) violate("a new owner lacks a call that was acknowledged");
    last.found_by_next_ = found;
  } else {
    const auto was_backed_up = [&](const Life& life) {
      return backup_ && life.succeeded_at_ > backup_->first && life.explains(found, *backup_);
    };
    if (std::ranges::none_of(lives_, was_backed_up))
      violate("a new epoch does not begin with the state of the backup");
    backup_.reset();
  }
  return lives_.emplace_back(epoch, found);
}

std::uint64_t History::count_calls(bool only_acknowledged) const {
  std::uint64_t count = 0;
  for (const Life& life : lives_) {
    for (const std::vector<Life::Call>& calls : life.calls_) {
      count += std::count_if(calls.begin() + 1, calls.end(), [&](const Life::Call& call) {
        return !only_acknowledged || call.acknowledged_at != kNotYet;
      });
    }
  }
  return count;
}

}  // namespace quorate::volume::simulation
