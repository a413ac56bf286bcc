// A volume's command, which is started again or stopped as its Supervision says.
#pragma once

#include <atomic>
#include <memory>
#include <optional>

#include "clients/child/leased_command.hpp"
#include "clients/volume/host/health_check.hpp"
#include "clients/volume/host/host_options.hpp"
#include "clients/volume/host/hosted_application.hpp"
#include "clients/volume/host/workload.hpp"

namespace quorate::volume {

class SupervisedCommand : public Workload {
 public:
  // The options outlive it, and get the command's failures.
  explicit SupervisedCommand(HostOptions& host) : host_(host) {}

  void reap_others() override { process_.reap_others(); }
  Result<void> start(WorkloadSurroundings surroundings) override;
  Result<std::optional<int>> poll() override;
  bool gives_up() const override { return gives_up_; }
  void terminate() override;
  std::chrono::milliseconds stop_timeout() const override {
    return supervision_.stop_timeout.value_or(kDefaultStopTimeout);
  }
  void kill() override { process_.kill(); }
  bool is_gone() override { return process_.is_gone(); }
  void close() override;
  bool contains(pid_t thread) const override;
  ApplicationReport report() const override { return report_; }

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
  void wait_for_killed();

  HostOptions& host_;
  const Supervision& supervision_ = host_.supervision;
  FailureStreak& failures_ = host_.failures;
  child::SignalRelay& signals_ = child::SignalRelay::of_process();
  child::LeasedCommand process_{signals_};
  child::CommandOptions options_;
  WorkloadSurroundings surroundings_;
  std::unique_ptr<HealthCheck> health_;
  SteadyTime started_at_;
  std::atomic<ApplicationReport> report_ =
      ApplicationReport{.state = ApplicationReport::State::starting};
  // Each is set only while it is awaited.
  std::optional<SteadyTime> kill_at_;
  std::optional<SteadyTime> restart_at_;
  // When the processes of the last run count as stuck.
  SteadyTime stuck_at_;
  bool is_terminated_ = false;
  bool gives_up_ = false;
};

}  // namespace quorate::volume
