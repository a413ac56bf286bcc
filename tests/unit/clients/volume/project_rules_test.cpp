// What a volume records of its projects, what the user's commands make of that, and what a restore
// may take back.
#include <doctest/doctest.h>

#include "clients/volume/compose/project_status.hpp"
#include "clients/volume/compose/restore_plan.hpp"
#include "clients/volume/compose/service_wishes.hpp"

namespace quorate::volume {
namespace {

using SightedAs = ServiceSight::Condition;

struct WishedProject {
  Wish after(SightedAs condition, bool needs_setup = false) {
    const std::map<std::string, ServiceSight> services{
        {"web", {.condition = condition, .has_container = condition != SightedAs::missing}}};
    update_wishes(record, {.definition = definition,
                           .services = services,
                           .user = user,
                           .needs_setup = needs_setup,
                           .seen = {}});
    return record.services.at("web").wish;
  }

  ProjectRecord record{.name = "wiki", .services = {{"web", {.image = {.name = "wiki"}}}}};
  ProjectDefinition definition{.name = "wiki",
                               .services = {{"web", {}}},
                               .all_services = {},
                               .other_images = {},
                               .external_networks = {},
                               .volumes = {},
                               .whole = {}};
  UserActivity user;
};

ProjectRecord project_that_mounts(std::set<std::string> paths) {
  return {.name = "any", .services = {{"app", {.inside_paths = std::move(paths)}}}};
}

TEST_CASE("a service that the user stops or removes stays so, and one that crashes does not") {
  WishedProject project;
  CHECK(project.after(SightedAs::crashed) == Wish::up);
  CHECK(project.after(SightedAs::paused) == Wish::up);
  CHECK(project.after(SightedAs::stopped) == Wish::stopped);
  CHECK(project.after(SightedAs::missing) == Wish::removed);
  CHECK(project.after(SightedAs::running) == Wish::up);
}

TEST_CASE("neither a takeover nor the user's own up counts as a stop") {
  WishedProject project;
  CHECK(project.after(SightedAs::missing, true) == Wish::up);
  project.user.is_starting = true;
  CHECK(project.after(SightedAs::stopped) == Wish::up);
  CHECK(project.after(SightedAs::missing) == Wish::up);
}

TEST_CASE("a stop between two crashes counts, although Docker tells nothing") {
  WishedProject project;
  project.user.ended = {{.kind = UserCommand::Kind::stops}};
  CHECK(project.after(SightedAs::crashed) == Wish::stopped);
}

TEST_CASE("the verb of Compose's command line is found among its options") {
  const auto kind_of = [](const std::vector<std::string>& words) {
    const std::optional<UserCommand> command = UserCommand::parse(words);
    return command ? std::optional(command->kind) : std::nullopt;
  };
  CHECK(kind_of({"docker-compose", "compose", "-p", "down", "up", "-d"}) ==
        UserCommand::Kind::starts);
  CHECK(kind_of({"docker-compose", "up", "--no-start"}) == UserCommand::Kind::creates);
  CHECK(kind_of({"docker-compose", "--file=a.yml", "down"}) == UserCommand::Kind::stops);
  CHECK(!kind_of({"docker-compose", "logs", "up"}));
  CHECK(!kind_of({"docker-compose", "--dry-run", "up"}));
}

TEST_CASE("the volume is as bad as its worst project, but a stopped one counts only alone") {
  using State = ApplicationReport::State;
  const ProjectStatus running{.listed = {.path = "a"}, .state = State::running};
  const ProjectStatus stopped{.listed = {.path = "b"}, .state = State::none};
  const ProjectStatus failed{.listed = {.path = "c", .problem = "No."}, .state = State::exited};
  CHECK(summarize_projects({stopped, running}).report.state == State::running);
  CHECK(summarize_projects({stopped}).report.state == State::exited);
  CHECK(summarize_projects({running, failed}).report.state == State::exited);
  CHECK(summarize_projects({running, failed}).problem == "Project c: No.");
}

TEST_CASE("a project with an invalid definition that runs is left running, with Compose's error") {
  using std::chrono::seconds;
  child::Supervisor supervisor(true);
  for (seconds now(0); now < seconds(600); ++now) {
    const child::Observation seen{.condition = child::Observation::Condition::working,
                                  .is_changed = now == seconds(5)};
    REQUIRE(supervisor.step(now, seen).action == child::Decision::Action::none);
  }
  const ProjectsSummary summary =
      summarize_projects({{.listed = {.path = "a", .problem = "yaml: line 3"},
                           .state = ApplicationReport::State::running,
                           .failures = supervisor.failures()}});
  CHECK(summary.report.state == ApplicationReport::State::running);
  CHECK(summary.report.failures == 0);
  CHECK(summary.problem == "Project a: yaml: line 3");
}

TEST_CASE("an invalid definition at a start fails, and is tried again, at once after an edit") {
  using Step = child::Decision::Action;
  child::Supervisor supervisor(true);
  child::Observation seen{.condition = child::Observation::Condition::unstartable, .exit_code = 1};
  const std::chrono::minutes now(100);
  CHECK(supervisor.step(now, seen).action == Step::pause);
  CHECK(supervisor.step(now, seen).action == Step::none);
  const ProjectsSummary summary =
      summarize_projects({{.listed = {.path = "a", .problem = "yaml: line 3"},
                           .state = ApplicationReport::State::exited,
                           .failures = supervisor.failures()}});
  CHECK(summary.report.state == ApplicationReport::State::exited);
  CHECK(summary.report.failures == 1);
  CHECK(summary.problem == "Project a: yaml: line 3");
  SUBCASE("after the pause") {
    CHECK(supervisor.step(now + std::chrono::minutes(1), seen).action == Step::start);
  }
  SUBCASE("after an edit") {
    seen.is_changed = true;
    CHECK(supervisor.step(now, seen).action == Step::start);
  }
}

TEST_CASE("the record of release 1.0 is the project at the top, and any record reads back equal") {
  Result<VolumeRecord> record = VolumeRecord::parse(
      R"({"format": 1, "name": "wiki", "services": {"web": {"image": "wiki", "digest": "wiki@1"}}})");
  REQUIRE(record);
  CHECK(record->projects.at(kTopPath).is_up());
  CHECK(record->projects.at(kTopPath).services.at("web").image.digest == "wiki@1");
  record->projects["a/b"] = project_that_mounts({"shared"});
  record->projects["a/b"].services.at("app").wish = Wish::stopped;
  CHECK(VolumeRecord::parse(record->text()) == *record);
}

TEST_CASE("a volume of the project at the top is remembered until its key has another name") {
  VolumeRecord record;
  record.put(kTopPath,
             {.name = "wiki", .bound_volumes = {{"wiki_db", "db"}, {"wiki_files", "files"}}});
  record.put(kTopPath, {.name = "blog", .bound_volumes = {{"blog_files", "files"}}});
  record.projects.clear();
  CHECK(VolumeRecord::parse(record.text())->top_volumes ==
        std::map<std::string, std::string>{{"wiki_db", "db"}, {"blog_files", "files"}});
}

TEST_CASE("a restore takes all that a project mounts, but nothing that another uses") {
  VolumeRecord volume{.projects = {{"shop", project_that_mounts({"shop/db", "shop-files"})},
                                   {"shop2", project_that_mounts({})},
                                   {"manager", project_that_mounts({"."})}}};
  const VolumeRecord past = volume;
  const Result<RestorePlan> plan = RestorePlan::make({"shop"}, past, volume);
  REQUIRE(plan);
  CHECK(plan->paths == std::set<std::string>{"shop", "shop-files"});
  volume.projects["proxy"] = project_that_mounts({"shop/static"});
  CHECK(!RestorePlan::make({"shop"}, past, volume));
  CHECK(!RestorePlan::make({"proxy"}, past, volume));
  CHECK(RestorePlan::make({"shop", "proxy"}, past, volume)
            ->past.projects.at("proxy")
            .services.empty());
  CHECK(RestorePlan::make({"shop", "proxy"}, volume, volume));
}

TEST_CASE("a plan that leaves the volume is refused") {
  RestorePlan plan{.past = {.projects = {{"shop", project_that_mounts({})}}},
                   .paths = {"shop"},
                   .aside = ".quorate-before-restore/now"};
  CHECK(RestorePlan::parse(plan.text()));
  for (const char* path : {"../etc", "/etc", ".", ""}) {
    plan.paths = {path};
    CHECK(!RestorePlan::parse(plan.text()));
  }
}

}  // namespace
}  // namespace quorate::volume
