// The workload of `quorate run -- COMMAND`.
#pragma once

#include "clients/volume/host/host_options.hpp"
#include "clients/volume/host/host_state.hpp"
#include "clients/volume/host/workload.hpp"

namespace quorate::volume {

class CommandWorkload : public Workload {
 public:
  // Both outlive it, and the state gets the command's failures.
  CommandWorkload(const HostOptions& host, HostState& state)
      : host_(host), state_(state), command_(host.supervision, &state.exits) {}

  void reap_others() override { command_.process().reap_others(); }
  Result<void> start(WorkloadSurroundings surroundings) override;
  Result<std::optional<int>> poll() override;
  bool gives_up() const override { return command_.gives_up(); }
  void terminate() override { command_.terminate(); }
  std::chrono::milliseconds stop_timeout() const override {
    return host_.supervision.stop_timeout.value_or(child::kDefaultStopTimeout);
  }
  void kill() override { command_.process().kill(); }
  bool is_gone() override { return command_.process().is_gone(); }
  void close() override;
  bool contains(pid_t thread) const override;
  ApplicationReport report() const override { return command_.report(); }

 private:
  const HostOptions& host_;
  HostState& state_;
  child::SupervisedCommand command_;
};

}  // namespace quorate::volume
