// Judges a project's services by their containers: which have failed, which are meant to finish,
// and which a user has stopped.
//
// Threads: one at a time. It asks Docker nothing.
#pragma once

#include <functional>

#include "base/util/waiting.hpp"
#include "clients/child/health_record.hpp"
#include "clients/volume/compose/container_cgroups.hpp"
#include "clients/volume/compose/containers.hpp"
#include "clients/volume/compose/project_record.hpp"
#include "protocol/reports/application_report.hpp"

namespace quorate::volume {

struct ProjectState {
  ApplicationReport::State state = ApplicationReport::State::running;
  // The worst thing about it, or empty.
  std::string problem = {};
  std::uint8_t exit_code = 0;
  // Those that the host should start again.
  std::vector<Container> failed = {};
  // A user has stopped, paused or removed a service.
  bool is_tended_by_user = false;
  // A service has never run. It may be waiting for one that has failed.
  bool has_unstarted = false;
  // The verdict may change without an event of Docker.
  bool is_unsettled = false;
};

class ServiceStates {
 public:
  // With `restarts_all`, a service that fails is restarted also without a policy. For `can_work`,
  // see HealthCheck.
  ServiceStates(bool restarts_all, std::function<bool()> can_work)
      : restarts_all_(restarts_all), can_work_(std::move(can_work)) {}

  ProjectState judge(const ProjectRecord& record, const std::vector<Container>& containers,
                     const ContainerIds& stopped, SteadyTime now);

 private:
  // One run of one container.
  struct Run {
    std::optional<SteadyTime> seen_exited_at = {};
    child::HealthRecord health = {};
    // Docker's checks up to this one may have failed through the cluster's fault.
    std::int64_t excused_checks = 0;
  };

  void judge_running(const Container& container, Run& run, child::HealthRecord::Millis time,
                     ProjectState& project) const;
  void judge_ended(const Container& container, bool is_stopped, ProjectState& project);

  const bool restarts_all_;
  const std::function<bool()> can_work_;
  std::map<std::string, Run> runs_;
  // Their containers may be removed.
  std::set<std::string> finished_services_;
  std::optional<SteadyTime> judged_at_;
};

}  // namespace quorate::volume
