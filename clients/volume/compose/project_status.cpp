#include "clients/volume/compose/project_status.hpp"

#include <algorithm>
#include <functional>
#include <tuple>

#include "clients/volume/compose/project_record.hpp"

namespace quorate::volume {
namespace {

using SummedState = ApplicationReport::State;

int severity_of(const ProjectStatus& project) {
  if (project.state == SummedState::none) return 0;
  if (project.has_finished) return 1;
  if (project.state == SummedState::running) return project.failures.count() == 0 ? 2 : 3;
  return project.state == SummedState::starting ? 4
                                                : (project.state == SummedState::unhealthy ? 5 : 6);
}

}  // namespace

ProjectsSummary summarize_projects(std::vector<ProjectStatus> projects) {
  ProjectsSummary summary{.report = {.state = SummedState::exited}};
  for (const ProjectStatus& each : projects) {
    ProjectReport& listed = summary.projects.emplace_back(each.listed);
    listed.state = each.state == SummedState::none ? "stopped"
                   : each.has_finished             ? "finished"
                                                   : to_string(each.state);
    listed.failures = each.failures.count();
    if (each.has_finished) listed.problem.clear();
  }
  std::ranges::sort(projects, std::less(), [](const ProjectStatus& each) {
    return std::tuple(-severity_of(each), -std::int64_t{each.failures.count()}, each.listed.path);
  });
  if (projects.empty() || severity_of(projects.front()) == 0) {
    summary.problem = projects.empty()
                          ? "It has no project. Write a compose.yaml into the directory, or run "
                            "`docker compose up -d` in one below it."
                          : "All of its projects have been stopped.";
    return summary;
  }
  const ProjectStatus& worst = projects.front();
  summary.report = {.state = worst.state,
                    .exit_code = worst.failures.last_exit_code(),
                    .failures = worst.failures.count()};
  for (const ProjectStatus& each : projects) {
    if (each.listed.problem.empty() || (each.has_finished && !worst.has_finished)) continue;
    summary.problem +=
        (summary.problem.empty() ? "" : " ") + about_project(each.listed.path, each.listed.problem);
  }
  return summary;
}

}  // namespace quorate::volume
