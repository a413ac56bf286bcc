// Records the calls of each life of the application, and checks the promise of a volume: the next
// life finds the state of one instant, at or after the last call that was acknowledged.
#pragma once

#include <deque>
#include <limits>
#include <optional>
#include <vector>

#include "tests/volume/sim/model.hpp"

namespace quorate::volume::simulation {

// Orders the beginnings and ends of all calls.
using Tick = std::uint64_t;
inline constexpr Tick kNotYet = std::numeric_limits<Tick>::max();
Tick next_tick();

struct TickRange {
  Tick first = kNotYet;
  Tick last = kNotYet;
};

using Fingerprints = std::array<Digest, kThreads>;

class Life {
 public:
  Life(std::uint64_t epoch, const Fingerprints& found);

  // Each thread makes one call at a time, which takes effect at some instant in between. A call
  // that makes several changes begins once for each.
  void begin_call(std::size_t thread, const Digest& state_after);
  void end_call(std::size_t thread);
  // The thread's last call must survive from now on, even if the next life has already begun.
  void acknowledge(std::size_t thread);

 private:
  friend class History;

  struct Call {
    Digest state_after;
    TickRange time;
    Tick acknowledged_at = kNotYet;
  };

  // Whether a copy of the volume that was made during this time may have these states.
  bool explains(const Fingerprints& found, TickRange copied) const;
  std::vector<TickRange> times_of(std::size_t thread, const Digest& state, TickRange copied) const;

  const std::uint64_t epoch_;
  std::array<std::vector<Call>, kThreads> calls_;
  std::optional<Fingerprints> found_by_next_;
  Tick succeeded_at_ = kNotYet;
};

class History {
 public:
  // The result lasts.
  Life& begin_life(std::uint64_t epoch, const Fingerprints& found);
  // The next epoch begins with a backup that was made during this time.
  void expect_restore(TickRange backup) { backup_ = backup; }
  bool awaits_restore() const { return backup_.has_value(); }

  std::uint64_t lives() const { return lives_.size(); }
  std::uint64_t count_calls(bool only_acknowledged) const;

 private:
  std::deque<Life> lives_;
  std::optional<TickRange> backup_;
};

}  // namespace quorate::volume::simulation
