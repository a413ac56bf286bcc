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

struct ServiceSight {
  // Of several containers, the last in this order counts.
  enum class Condition : std::uint8_t {
    // It has exited with 0, and is meant to.
    finished,
    stopped,
    running,
    starting,
    // It has just exited, and Docker may yet tell that a user has stopped it.
    settling,
    paused,
    unhealthy,
    // It has no container.
    missing,
    // It should run, and its container has never been started.
    unstarted,
    crashed,
  };

  Condition condition = Condition::finished;
  bool has_container = true;
};

struct ProjectState {
  // Those of the record.
  std::map<std::string, ServiceSight> services = {};
  ApplicationReport::State state = ApplicationReport::State::running;
  // The worst thing about it, or empty.
  std::string problem = {};
  std::uint8_t exit_code = 0;
  // Those that the host should start again.
  std::vector<Container> failed = {};
  // No service runs, and none has failed or been stopped.
  bool has_finished = false;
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

  ServiceSight::Condition judge_running(const Container& container, Run& run,
                                        child::HealthRecord::Millis time,
                                        ProjectState& project) const;
  ServiceSight::Condition judge_ended(const Container& container, bool is_stopped,
                                      ProjectState& project);

  const bool restarts_all_;
  const std::function<bool()> can_work_;
  std::map<std::string, Run> runs_;
  // Their containers may be removed.
  std::set<std::string> finished_services_;
  std::optional<SteadyTime> judged_at_;
};

}  // namespace quorate::volume
