// A command that starts containers, in a service that has run it before. It keeps running, but the
// volume's status fails.
#pragma once

#include "clients/volume/host/command_workload.hpp"

namespace quorate::volume {

class UnfencedCommand final : public CommandWorkload {
 public:
  UnfencedCommand(const HostOptions& host, HostState& state, std::string cause)
      : CommandWorkload(host, state), cause_(std::move(cause)) {}

  ApplicationReport report() const override { return at_risk(CommandWorkload::report()); }
  // A standby with a problem would count as not ready.
  std::string problem() const override {
    return report().state == ApplicationReport::State::unhealthy ? cause_ : "";
  }

 private:
  static ApplicationReport at_risk(ApplicationReport report) {
    using State = ApplicationReport::State;
    if (report.state == State::running) report.state = State::unhealthy;
    return report;
  }

  const std::string cause_;
};

}  // namespace quorate::volume
