#include "clients/volume/compose/service_states.hpp"

#include <doctest/doctest.h>

namespace quorate::volume {
namespace {

using JudgedState = ApplicationReport::State;

Container container_of(const std::string& service, const std::string& policy = "") {
  Container container;
  container.id = container.service = service;
  container.project = "wiki";
  container.is_running = container.has_started = true;
  container.restart_policy = policy;
  return container;
}

Container exited_with(int code, const std::string& policy) {
  Container container = container_of("job", policy);
  container.is_running = false;
  container.exit_code = code;
  return container;
}

struct JudgedProject {
  explicit JudgedProject(bool restarts_all = false)
      : states(restarts_all, [this] { return can_work; }) {}

  // Judges once a second.
  ProjectState after(int seconds, const std::vector<Container>& containers,
                     const ContainerIds& stopped = {}) {
    for (;; now += std::chrono::seconds(1)) {
      ProjectState state = states.judge(record, containers, stopped, now);
      if (seconds-- == 0) return state;
    }
  }

  ProjectRecord record{.name = "wiki", .services = {{"web", {}}, {"job", {}}}};
  bool can_work = true;
  ServiceStates states;
  SteadyTime now;
};

TEST_CASE("a service's policy and exit code decide whether it has failed, and is restarted") {
  struct Case {
    int code;
    const char* policy;
    bool has_failed;
    bool is_restarted;
  };
  for (const Case& each : {Case{0, "", false, false}, Case{0, "on-failure", false, false},
                           Case{0, "always", true, true}, Case{0, "unless-stopped", true, true},
                           Case{3, "", true, false}, Case{3, "on-failure", true, true}}) {
    for (const bool restarts_all : {false, true}) {
      CAPTURE(each.code);
      CAPTURE(std::string(each.policy));
      const ProjectState judged =
          JudgedProject(restarts_all)
              .after(1, {container_of("web"), exited_with(each.code, each.policy)});
      CHECK((judged.state == JudgedState::exited) == each.has_failed);
      CHECK(judged.failed.size() ==
            (each.is_restarted || (each.has_failed && restarts_all) ? 1 : 0));
    }
  }
}

TEST_CASE("a service that has failed is named before one that waits for it") {
  Container waiting = container_of("web");
  waiting.is_running = waiting.has_started = false;
  const ProjectState judged = JudgedProject(true).after(1, {waiting, exited_with(1, "")});
  CHECK(judged.problem == "The service job has exited with 1.");
  CHECK(judged.has_unstarted);
}

TEST_CASE("a service that a user stops is down but stays so, also if its exit is told first") {
  JudgedProject project(true);
  const std::vector containers{container_of("web"), exited_with(143, "always")};
  CHECK(project.after(0, containers).failed.empty());
  const ProjectState judged = project.after(1, containers, {"job"});
  CHECK(judged.failed.empty());
  CHECK(judged.state == JudgedState::exited);
}

TEST_CASE(
    "a service that is paused or has not passed its check yet is waited for, and not restarted") {
  std::vector containers{container_of("web"), container_of("job")};
  containers[0].health = "starting";
  const ProjectState starting = JudgedProject(true).after(3'600, containers);
  CHECK(starting.state == JudgedState::starting);
  containers[0].is_paused = true;
  const ProjectState paused = JudgedProject(true).after(3'600, containers);
  CHECK(paused.problem == "The service web has been paused.");
  CHECK(starting.failed.size() + paused.failed.size() == 0);
}

TEST_CASE("only a service that has finished may lack its container, and one service must run") {
  CHECK(JudgedProject().after(1, {container_of("web")}).problem ==
        "The service job has no container.");
  JudgedProject project;
  project.after(1, {container_of("web"), exited_with(0, "")});
  CHECK(project.after(1, {container_of("web")}).state == JudgedState::running);
  project.record.services.erase("web");
  CHECK(project.after(1, {exited_with(0, "")}).state == JudgedState::exited);
}

TEST_CASE("health checks that failed while the cluster was away restart nothing") {
  JudgedProject project;
  std::vector containers{container_of("web"), container_of("job")};
  containers[0].health = "healthy";
  project.after(1, containers);
  containers[0].health = "unhealthy";
  containers[0].failed_checks = 3;
  project.can_work = false;
  CHECK(project.after(60, containers).failed.empty());
  project.can_work = true;
  ++containers[0].failed_checks;
  const ProjectState excused = project.after(60, containers);
  CHECK(excused.failed.empty());
  CHECK(excused.state == JudgedState::unhealthy);
  ++containers[0].failed_checks;
  CHECK(project.after(15, containers).failed.size() == 1);
}

}  // namespace
}  // namespace quorate::volume
