// A volume's command, which is started again or stopped as its Supervision says.
//
// Threads: the main thread, but any may call report().
#pragma once

#include <atomic>
#include <memory>
#include <optional>

#include "clients/fuse/leased_command.hpp"
#include "clients/volume/host/failure_streak.hpp"
#include "clients/volume/host/health_check.hpp"
#include "clients/volume/host/hosted_application.hpp"
#include "core/cluster/application_report.hpp"

namespace quorate::volume {

struct Supervision {
  bool restarts = false;
  // Empty for no checks. They require `restarts`.
  std::string health_url = {};
  int stop_signal = SIGTERM;
  // If it is given, it also limits a stop of the host.
  std::optional<std::chrono::milliseconds> stop_timeout = {};
};

class SupervisedCommand {
 public:
  struct Surroundings {
    // See HealthCheck.
    std::function<bool()> can_work;
    // Whether a standby could take over. It may block briefly.
    std::function<bool()> has_successor;
  };

  // The references outlive it.
  SupervisedCommand(child::SignalRelay& signals, const Supervision& supervision,
                    FailureStreak& failures)
      : signals_(signals), supervision_(supervision), failures_(failures) {}

  Result<void> start(child::CommandOptions options, Surroundings surroundings);
  // As those of HostedApplication.
  Result<std::optional<int>> poll();
  bool gives_up() const { return gives_up_; }
  void terminate();
  std::chrono::milliseconds stop_timeout() const {
    return supervision_.stop_timeout.value_or(kDefaultStopTimeout);
  }

  ApplicationReport report() const { return report_; }

  // For killing and reaping.
  child::LeasedCommand& process() { return process_; }

 private:
  Result<void> run();
  bool is_asked_to_end() const;
  // Returns false if the command has not ended in time after a request.
  bool watch_running();
  void report_exit(int code, bool was_expected) const;
  void plan_restart(std::uint8_t exit_code);
  std::chrono::milliseconds worked_for() const;
  void report_running();
  Result<std::optional<int>> restart_when_due();

  child::SignalRelay& signals_;
  const Supervision& supervision_;
  FailureStreak& failures_;
  child::LeasedCommand process_{signals_};
  child::CommandOptions options_;
  Surroundings surroundings_;
  std::unique_ptr<HealthCheck> health_;
  SteadyTime started_at_;
  std::atomic<ApplicationReport> report_ =
      ApplicationReport{.state = ApplicationReport::State::starting};
  // Each is set only while it is awaited.
  std::optional<SteadyTime> kill_at_;
  std::optional<SteadyTime> restart_at_;
  bool is_terminated_ = false;
  bool gives_up_ = false;
};

}  // namespace quorate::volume
