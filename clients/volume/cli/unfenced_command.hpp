// A command that starts containers, in a service that has run it before. It keeps running, but the
// volume's status fails.
#pragma once

#include "clients/volume/host/supervised_command.hpp"

namespace quorate::volume {

class UnfencedCommand final : public SupervisedCommand {
 public:
  UnfencedCommand(HostOptions& host, std::string cause)
      : SupervisedCommand(host), cause_(std::move(cause)) {}

  ApplicationReport report() const override { return at_risk(SupervisedCommand::report()); }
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
