// Decides when a workload is started again, stopped, killed, or left to another host. It is a pure
// function of the time and of what the caller observes, and serves commands and Compose projects.
//
// Threads: one at a time. Times are by since_boot().
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "clients/child/failure_streak.hpp"

namespace quorate::child {

inline constexpr std::chrono::milliseconds kDefaultStopTimeout{30'000};
inline constexpr std::chrono::milliseconds kNoStopTimeout = std::chrono::years(1);
// A killed process that outlasts this waits in the kernel, as for a disk that hangs. It runs no
// more code, and loses the volume's files when the ownership ends.
inline constexpr std::chrono::seconds kMaxKillTime{5};

// What the standbys with a current copy offer. One is untried until the workload has failed there.
struct Successors {
  bool has_ready = false;
  bool has_untried = false;
  bool has_ready_untried = false;
};

struct Observation {
  enum class Condition : std::uint8_t {
    // It has to be started, and has not failed.
    absent,
    // It is starting, is in doubt, or the user is tending it.
    unsettled,
    working,
    // It has failed its health checks for too long, and still runs.
    hung,
    ended,
    // A start has failed before anything of it ran.
    unstartable,
  };
  // `relayed` is a signal that the workload has got already.
  enum class Request : std::uint8_t { none, relayed, stop };

  Condition condition = Condition::unsettled;
  std::uint8_t exit_code = 0;
  Request request = Request::none;
  // From the request, or the end of its health, until the kill.
  std::chrono::milliseconds stop_timeout = kDefaultStopTimeout;
  // The processes of its last run have ended.
  bool is_gone = true;
  // The user has changed it since the last step.
  bool is_changed = false;
  // False if it has not started on any host since the user's last change.
  bool is_proven = true;
  // Another project of the volume works on this host.
  bool others_work = false;
  // These two count only while Supervisor::is_due(). The first is false in an outage.
  bool can_commit = true;
  Successors successors = {};
};

struct Decision {
  enum class Action : std::uint8_t {
    none,
    start,
    // Ask it to end.
    terminate,
    // It has failed. Kill what is left of a command.
    pause,
    // It is over, with the exit code. Kill what is left.
    end,
    // End the ownership, so that another host tries.
    yield,
  };

  Action action = Action::none;
  std::uint8_t exit_code = 0;
  // It has not ended within its stop timeout.
  bool is_overdue = false;
};

class Supervisor {
 public:
  using Millis = std::chrono::milliseconds;
  enum class State : std::uint8_t { starting, running, pausing, stopping, given_up };

  // `failures` are those of this host's earlier ownerships.
  explicit Supervisor(bool restarts, FailureStreak failures = {})
      : restarts_(restarts), failures_(failures) {}

  Decision step(Millis now, const Observation& seen);

  State state() const { return state_; }
  const FailureStreak& failures() const { return failures_; }
  // Whether the next step may depend on the cluster and the standbys, which take time to ask.
  bool is_due(Millis now, bool is_gone) const;
  // For the log, after a pause has begun.
  std::string describe_pause() const;

 private:
  Decision watch(Millis now, const Observation& seen);
  Decision begin_stop(Millis now, const Observation& seen);
  Decision await_end(Millis now, const Observation& seen);
  Decision note_end(Millis now, const Observation& seen, Decision end);
  Decision resume(Millis now, const Observation& seen);
  bool should_yield(const Observation& seen) const;
  Decision give_up(Decision last);

  bool restarts_;
  State state_ = State::starting;
  FailureStreak failures_;
  // The user has changed it, and it has not worked for long since.
  bool follows_change_ = false;
  // While running: since when it has worked. While pausing or stopping: when that ends.
  Millis time_{0};
  // While pausing: when the processes of the last run count as stuck.
  Millis stuck_at_{0};
};

}  // namespace quorate::child
