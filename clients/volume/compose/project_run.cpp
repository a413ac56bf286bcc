#include "clients/volume/compose/project_run.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstdlib>
#include <ranges>
#include <tuple>
#include <utility>

#include "clients/child/lease_clock.hpp"
#include "clients/volume/compose/docker_programs.hpp"

namespace quorate::volume {
namespace {

using RunState = ApplicationReport::State;
using RunCondition = child::Observation::Condition;

constexpr std::chrono::milliseconds kSettledRoundPause{1'000};
constexpr std::chrono::milliseconds kUnsettledRoundPause{200};
// For Compose itself, besides the containers' own times.
constexpr std::chrono::seconds kComposeStopTime{10};
// A stop waits this long to learn whether the user has just stopped a service.
constexpr std::chrono::seconds kMaxSettlingTime{1};

const char* name_of(const ServiceSight& sight, Wish wish) {
  using enum ServiceSight::Condition;
  switch (sight.condition) {
    case finished: return wish == Wish::up ? "finished" : "stopped";
    case running: return "running";
    case starting: return "starting";
    case paused: return "paused";
    case unhealthy: return "unhealthy";
    case stopped: return "stopped";
    case unstarted:
    case missing: return wish == Wish::up ? "starting" : "stopped";
    default: return wish == Wish::up ? "exited" : "stopped";
  }
}

bool has_service_that_is(ServiceSight::Condition condition, const ProjectSight& sight) {
  return std::ranges::any_of(sight.judged.services, [condition](const auto& each) {
    return each.second.condition == condition;
  });
}

}  // namespace

ProjectRun::ProjectRun(const ProjectContext& context, const std::string& path, Origin origin,
                       std::function<bool()> others_work)
    : context_(context),
      path_(path),
      others_work_(std::move(others_work)),
      activity_{.needs_setup = origin != Origin::found,
                .is_takeover = origin == Origin::recorded,
                .interruptions = context.watch.news().interruptions},
      is_new_(origin == Origin::defined),
      next_status_{.listed = {.name = survey_.record().name, .path = path}},
      status_(next_status_),
      job_([&watch = context.watch] { watch.wake(); }),
      thread_(std::bind_front(&ProjectRun::run, this)) {}

ProjectStatus ProjectRun::status() const {
  const MutexLock lock(mutex_);
  return status_;
}

void ProjectRun::stop() {
  if (!must_stop_.exchange(true)) context_.watch.wake();
}

void ProjectRun::cancel() {
  is_cancelled_ = true;
  context_.watch.wake();
}

void ProjectRun::run(const std::stop_token& stop) {
  while (!stop.stop_requested() && !is_cancelled_ && !is_over_) {
    const std::uint64_t changes = context_.watch.news().changes;
    const std::chrono::milliseconds pause = round();
    if (!is_cancelled_ && !is_over_)
      context_.watch.wait_for_change(changes, SteadyTime::clock::now() + pause);
  }
}

std::chrono::milliseconds ProjectRun::round() {
  const SteadyTime now = SteadyTime::clock::now();
  if (must_stop_ && !stop_at_) stop_at_ = now + kMaxSettlingTime;
  if (stop_at_ && task_ != Task::stopping) job_.cancel();
  activity_.has_been_busy |= task_ != Task::none;
  if (const std::optional<Result<void>> result = job_.take_result()) end_job(*result);
  if (task_ == Task::stopping || is_over_) return kSettledRoundPause;
  activity_.is_busy = task_ != Task::none;
  const DockerNews news = context_.watch.news();
  if (!activity_.is_busy &&
      std::exchange(activity_.interruptions, news.interruptions) != news.interruptions)
    activity_.needs_setup |= is_wanted();
  const Result<ProjectSight> sight = news.problem.empty()
                                         ? survey_.look(activity_)
                                         : fail(ErrorCode::node_unavailable, news.problem);
  if (sight) activity_.has_been_busy = activity_.is_busy;
  if (stop_at_) {
    const bool is_settling =
        sight &&
        (sight->is_user_stopping || has_service_that_is(ServiceSight::Condition::settling, *sight));
    if (!activity_.is_busy && (!is_settling || now >= *stop_at_)) begin_stop();
  } else if (!news.problem.empty()) {
    publish(state_without_docker(), {});
    return kSettledRoundPause;
  } else if (!sight) {
    // Docker does not describe a container while it starts or stops it.
    if (!activity_.is_busy) publish(RunState::unhealthy, sight.error().message);
  } else {
    supervise(*sight);
    if (!sight->judged.is_unsettled && !sight->is_user_starting && !sight->is_user_stopping &&
        supervisor_.state() != child::Supervisor::State::pausing)
      return kSettledRoundPause;
  }
  return kUnsettledRoundPause;
}

void ProjectRun::end_job(const Result<void>& result) {
  const Task task = std::exchange(task_, Task::none);
  if (task == Task::stopping) {
    is_over_ = true;
    return context_.watch.wake();
  }
  note_ = setup_.note();
  is_created_ = result && task == Task::creating;
  activity_.needs_setup = !result || is_created_;
  start_error_ = result ? "" : result.error().message;
  if (!result && !is_wanted() && !stop_at_) {
    spdlog::warn("{}", about_project(path_, "Cannot prepare it for a start. " + start_error_));
    activity_.needs_setup = false;
  }
  if (!result || task != Task::starting) return;
  spdlog::info("The project {} runs.", survey_.record().name);
  // The host has cured it.
  if (last_failure_ == last_objection_) last_failure_.clear();
}

// Works out whether the host has to create the project again.
void ProjectRun::follow(const ProjectSight& sight) {
  if (sight.is_changed || is_created_) activity_.is_takeover = false;
  is_new_ = is_new_ && survey_.record().services.empty();
  if (!is_wanted()) {
    // A stopped project gets its images and containers once, for the user's next start.
    if (!activity_.is_takeover) activity_.needs_setup = false;
    is_created_ = false;
    start_error_.clear();
  } else if (!sight.objection.empty()) {
    activity_.needs_setup = true;
    is_created_ = false;
    start_error_ = last_objection_ = sight.objection;
  } else if (sight.was_started_by_user && !sight.has_started_all) {
    activity_.needs_setup = true;
  } else if (sight.is_changed && sight.has_started_all && !is_new_) {
    activity_.needs_setup = false;
    start_error_.clear();
  }
}

// It adds the verdict of --health to the sight.
child::Observation ProjectRun::observe(ProjectSight& sight) {
  ProjectState& project = sight.judged;
  child::Observation seen{.exit_code = project.exit_code,
                          .is_changed = sight.is_changed,
                          .is_proven = survey_.record().is_proven};
  if (task_ != Task::none || !is_wanted() || sight.is_user_stopping ||
      (sight.is_user_starting && (activity_.needs_setup || !sight.has_started_all))) {
    health_.reset();
    return seen;
  }
  if (activity_.needs_setup) {
    if (start_error_.empty()) {
      seen.condition = RunCondition::absent;
      return seen;
    }
    if (has_service_that_is(ServiceSight::Condition::settling, sight) &&
        supervisor_.state() != child::Supervisor::State::pausing)
      return seen;
    const bool has_run =
        sight.objection.empty() &&
        (project.exit_code != 0 || has_service_that_is(ServiceSight::Condition::unhealthy, sight));
    seen.condition =
        has_run && project.has_unstarted ? RunCondition::ended : RunCondition::unstartable;
    seen.exit_code = EXIT_FAILURE;
    project.problem = start_error_;
    return seen;
  }
  const std::string& url = context_.host.supervision.health_url;
  if (!health_ && !url.empty() && path_ == kTopPath)
    health_ = std::make_unique<child::HealthCheck>(url, context_.cluster.can_work);
  if (health_ && project.state == RunState::running) {
    const child::HealthRecord checks = health_->record();
    project.state = checks.state();
    if (project.state != RunState::running) project.problem = health_->failure();
    if (project.state == RunState::unhealthy)
      project.problem.insert(0, "It fails its health checks. ");
    if (checks.is_unhealthy())
      std::ranges::copy_if(
          survey_.containers(), std::back_inserter(project.failed),
          [](const Container& each) { return each.is_service() && each.is_running; });
  }
  if (project.state == RunState::running || project.has_finished)
    seen.condition = RunCondition::working;
  if (!project.failed.empty()) seen.condition = RunCondition::ended;
  return seen;
}

void ProjectRun::supervise(ProjectSight sight) {
  using Action = child::Decision::Action;
  if (task_ == Task::none) {
    follow(sight);
    if (survey_.is_removed() && !sight.is_user_starting) {
      is_over_ = context_.records.store(path_, std::nullopt).has_value();
      return context_.watch.include(path_, {}, {});
    }
    const bool prepares = !is_wanted() && activity_.needs_setup && !sight.is_user_starting;
    if (is_created_ || prepares) begin_start(sight);
  }
  child::Observation seen = observe(sight);
  const std::chrono::milliseconds now = child::since_boot();
  if (supervisor_.is_due(now, true) && supervisor_.failures().has_ended_turn()) {
    seen.others_work = others_work_();
    seen.successors = context_.cluster.find_successors();
  }
  const child::Decision decision = supervisor_.step(now, seen);
  if (decision.action == Action::start) begin_start(sight);
  if (decision.action == Action::pause) {
    last_failure_ = sight.judged.problem;
    context_.exits.add(decision.exit_code, about_project(path_, last_failure_));
    spdlog::warn("{}", about_project(path_, supervisor_.describe_pause() + " " + last_failure_));
  }
  if (decision.action == Action::yield) {
    spdlog::warn("Leaving the volume, so that another host tries the project {}.",
                 survey_.record().name);
    next_status_.gives_up = true;
  }
  list_services(sight);
  const bool is_failed =
      seen.condition == RunCondition::ended || seen.condition == RunCondition::unstartable;
  const bool is_starting = task_ != Task::none || activity_.needs_setup ||
                           (sight.is_user_starting && !sight.has_started_all);
  next_status_.has_finished = sight.judged.has_finished && !is_starting && is_wanted();
  if (!is_wanted()) {
    judged_state_ = sight.hazard.empty() ? RunState::none : RunState::unhealthy;
    return publish(judged_state_, sight.hazard);
  }
  judged_state_ =
      is_failed ? RunState::exited : (is_starting ? RunState::starting : sight.judged.state);
  if (is_starting || is_failed) return publish(judged_state_, {});
  // Nodes of every release fail the status for this state, and quote the problem.
  if (judged_state_ == RunState::running && !sight.hazard.empty())
    return publish(RunState::unhealthy, sight.hazard);
  const std::string& remark = sight.remark.empty() ? note_ : sight.remark;
  publish(judged_state_, sight.judged.problem.empty() ? remark : sight.judged.problem);
}

void ProjectRun::begin(Task task, std::function<Result<void>(const ProjectDirectory&)> work) {
  task_ = task;
  health_.reset();
  job_.start([this, work = std::move(work)](const BackgroundJob::IsUnwanted& is_unwanted) {
    return work(
        context_.directory_at(path_).unless([&] { return is_cancelled_ || is_unwanted(); }));
  });
}

void ProjectRun::begin_start(const ProjectSight& sight) {
  // Only Compose starts the services that wait for a failed one.
  if (!activity_.needs_setup && !sight.judged.has_unstarted) {
    return begin(Task::restarting, [failed = sight.judged.failed](const ProjectDirectory&) {
      Result<void> restarted;
      for (const Container& each : failed) {
        if (restarted) restarted = signal_container(each, "restart");
      }
      return restarted;
    });
  }
  activity_.needs_setup = true;
  const Task task = std::exchange(is_created_, false) ? Task::starting : Task::creating;
  const Result<void> valid = task == Task::creating && is_wanted()
                                 ? survey_.prepare_start(supervisor_.failures().count() != 0)
                                 : survey_.check_host_may_create();
  begin(task, [this, task, valid, definition = survey_.definition().definition(),
               record = survey_.record()](const ProjectDirectory& directory) {
    // Compose may be missing, whatever the files are.
    if (!valid) {
      const Result<void> recent = check_compose_version();
      return recent ? valid : recent;
    }
    return task == Task::creating ? setup_.create(directory, definition, record)
                                  : setup_.start(directory, definition, record);
  });
}

void ProjectRun::begin_stop() {
  const std::string& name = survey_.record().name;
  const bool is_defined =
      survey_.definition().validity() && survey_.definition().definition().name == name;
  begin(Task::stopping, [this, name, is_defined](const ProjectDirectory& directory) {
    const auto find_running = [this] {
      return inspect_containers(context_.watch.known_at(path_).containers)
                 .value_or(std::vector<Container>()) |
             std::views::filter(&Container::is_running);
    };
    std::ignore = context_.watch.list();
    if (!name.empty() && !find_running().empty()) std::ignore = directory.stop(name, is_defined);
    // Compose may have failed, and leaves those of other profiles and projects.
    for (const Container& each : find_running()) std::ignore = signal_container(each, "stop");
    return Result<void>();
  });
}

// It is never better than when Docker last told.
RunState ProjectRun::state_without_docker() const {
  const auto has_ended = [](const Container& each) {
    return each.is_service() && each.is_running && !has_processes({each.id});
  };
  if (std::ranges::any_of(survey_.containers(), has_ended)) return RunState::exited;
  return judged_state_ == RunState::running && health_ ? health_->record().state() : judged_state_;
}

void ProjectRun::list_services(const ProjectSight& sight) {
  next_status_.listed.name = survey_.record().name;
  next_status_.listed.services.clear();
  for (const auto& [name, service] : survey_.record().services) {
    const auto sighted = sight.judged.services.find(name);
    if (sighted != sight.judged.services.end())
      next_status_.listed.services.push_back({name, name_of(sighted->second, service.wish)});
  }
  std::chrono::milliseconds stop_time = kComposeStopTime;
  for (const Container& each : survey_.containers()) stop_time += each.stop_timeout;
  next_status_.stop_timeout = std::max(stop_time, child::kDefaultStopTimeout);
}

void ProjectRun::publish(RunState state, std::string problem) {
  next_status_.state = state;
  next_status_.failures = supervisor_.failures();
  if (next_status_.failures.count() == 0) last_failure_.clear();
  if (problem == last_failure_) problem.clear();
  next_status_.listed.problem =
      last_failure_ + (last_failure_.empty() || problem.empty() ? "" : " ") + problem;
  MutexLock lock(mutex_);
  const auto essence = [](const ProjectStatus& each) {
    return std::tuple(each.state, each.listed.problem, each.failures.count(), each.gives_up);
  };
  if (essence(std::exchange(status_, next_status_)) == essence(next_status_)) return;
  lock.unlock();
  context_.watch.wake();
}

}  // namespace quorate::volume
