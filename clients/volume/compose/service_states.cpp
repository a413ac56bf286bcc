#include "clients/volume/compose/service_states.hpp"

#include <algorithm>

namespace quorate::volume {
namespace {

using ServiceState = ApplicationReport::State;
using ServiceCondition = ServiceSight::Condition;

// Docker tells that a user has stopped a container only after it has told of the exit.
constexpr std::chrono::milliseconds kStopEventTime{500};
// If this process was paused, the rest of that time does not count.
constexpr child::HealthRecord::Millis kMaxJudgedTime{3'000};

void note_state(ProjectState& project, ServiceState state, const std::string& service,
                const std::string& what) {
  const auto severity = [](ServiceState each) {
    return each == ServiceState::running ? ServiceState::none : each;
  };
  if (severity(state) <= severity(project.state)) return;
  project.state = state;
  project.problem = "The service " + service + " " + what;
}

}  // namespace

ProjectState ServiceStates::judge(const ProjectRecord& record,
                                  const std::vector<Container>& containers,
                                  const ContainerIds& stopped, SteadyTime now) {
  const auto time = std::chrono::floor<child::HealthRecord::Millis>(now - judged_at_.value_or(now));
  judged_at_ = now;
  ProjectState project;
  std::map<std::string, Run> runs;
  bool is_any_running = false;
  for (const Container& each : containers) {
    const auto recorded = record.services.find(each.service);
    if (!each.is_service() || each.project != record.name || recorded == record.services.end())
      continue;
    Run& run = runs[each.id + each.started_at] = runs_[each.id + each.started_at];
    if (!each.is_running && !run.seen_exited_at) run.seen_exited_at = now;
    ServiceCondition condition = ServiceCondition::settling;
    if (each.is_paused) {
      note_state(project, ServiceState::exited, each.service, "has been paused.");
      condition = ServiceCondition::paused;
    } else if (each.is_running) {
      condition = judge_running(each, run, std::min(time, kMaxJudgedTime), project);
    } else if (each.has_started && now < *run.seen_exited_at + kStopEventTime) {
      project.is_unsettled = true;
    } else {
      const bool is_left = !each.has_started && recorded->second.wish != Wish::up;
      condition = judge_ended(each, is_left || stopped.contains(each.id), project);
    }
    if (each.is_running) finished_services_.erase(each.service);
    ServiceSight& sight = project.services[each.service];
    sight.condition = std::max(sight.condition, condition);
    is_any_running |= each.is_running;
  }
  runs_ = std::move(runs);
  for (const auto& [name, service] : record.services) {
    if (!project.services.try_emplace(name, ServiceCondition::missing, false).second) continue;
    if (finished_services_.contains(name)) {
      project.services[name].condition = ServiceCondition::finished;
    } else if (service.wish == Wish::up || !service.image.name.empty()) {
      note_state(project, ServiceState::exited, name, "has no container.");
    }
  }
  if (!is_any_running && project.state == ServiceState::running && !project.is_unsettled) {
    project.state = ServiceState::exited;
    project.problem = "All of its services have finished.";
    project.has_finished = true;
  }
  return project;
}

ServiceCondition ServiceStates::judge_running(const Container& container, Run& run,
                                              child::HealthRecord::Millis time,
                                              ProjectState& project) const {
  using Check = child::HealthRecord::Check;
  if (container.health == "starting") {
    note_state(project, ServiceState::starting, container.service,
               "has not passed its health check yet.");
    return ServiceCondition::starting;
  }
  if (container.health == "healthy") {
    run.health.add(Check::passed, time);
    run.excused_checks = 0;
  }
  if (container.health != "unhealthy") return ServiceCondition::running;
  note_state(project, ServiceState::unhealthy, container.service, "is unhealthy.");
  project.is_unsettled = true;
  // One more check may be under way.
  if (!can_work_()) run.excused_checks = container.failed_checks + 1;
  run.health.add(container.failed_checks > run.excused_checks ? Check::failed : Check::excused,
                 time);
  if (run.health.is_unhealthy()) project.failed.push_back(container);
  return ServiceCondition::unhealthy;
}

ServiceCondition ServiceStates::judge_ended(const Container& container, bool is_stopped,
                                            ProjectState& project) {
  const std::string& service = container.service;
  if (is_stopped || !container.has_started) {
    project.has_unstarted |= !is_stopped;
    note_state(project, ServiceState::exited, service,
               is_stopped ? "has been stopped." : "has not been started.");
    return is_stopped ? ServiceCondition::stopped : ServiceCondition::unstarted;
  }
  const std::string& policy = container.restart_policy;
  if (container.exit_code == 0 && (policy.empty() || policy == "on-failure")) {
    finished_services_.insert(service);
    return ServiceCondition::finished;
  }
  finished_services_.erase(service);
  project.state = ServiceState::exited;
  // It explains more than a service that is stopped, or waits for this one.
  project.problem =
      "The service " + service + " has exited with " + std::to_string(container.exit_code) + ".";
  project.exit_code = static_cast<std::uint8_t>(container.exit_code);
  if (restarts_all_ || !policy.empty()) project.failed.push_back(container);
  return ServiceCondition::crashed;
}

}  // namespace quorate::volume
