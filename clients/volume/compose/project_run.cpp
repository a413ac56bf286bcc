#include "clients/volume/compose/project_run.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstdlib>
#include <tuple>
#include <utility>

#include "clients/child/lease_clock.hpp"

namespace quorate::volume {
namespace {

using RunState = ApplicationReport::State;

constexpr std::chrono::seconds kSettledRoundPause{1};
constexpr std::chrono::milliseconds kUnsettledRoundPause{250};
// The user is mending the files, and waits for the result.
constexpr std::chrono::seconds kBadFilesPause{3};
// For Compose itself, besides the containers' own times.
constexpr std::chrono::seconds kComposeStopTime{10};
// After this long without Docker, a container could have started unseen, or cannot be restarted.
constexpr std::chrono::seconds kMaxDockerSilence{10};

}  // namespace

ProjectRun::ProjectRun(const HostOptions& host, const ComposeOptions& options,
                       ContainerWatch& watch, WorkloadSurroundings surroundings, HostState& state)
    : host_(host),
      exits_(state.exits),
      watch_(watch),
      surroundings_(std::move(surroundings)),
      setup_(host, options, watch),
      admission_(host, options, watch),
      states_(host.supervision.restarts, surroundings_.cluster.can_work),
      definition_(host.directory),
      status_{.failures = state.failures},
      job_([&watch] { watch.wake(); }) {}

SteadyTime ProjectRun::round(bool must_stop) {
  const bool is_stop_due = (must_stop || is_leaving_) && phase_ != Phase::stopping;
  if (is_stop_due) job_.cancel();
  if (const std::optional<Result<void>> result = job_.take_result(); result && !is_stop_due)
    end_job(*result);
  const DockerNews news = watch_.news();
  if (is_stop_due && !job_.is_running()) begin_stop();
  if (!news.problem.empty()) {
    bear_silence(news);
    return SteadyTime::clock::now() + kSettledRoundPause;
  }
  if (changes_ != news.changes || is_unsettled_) {
    Result<std::vector<Container>> surveyed = admission_.survey();
    if (!surveyed) {
      // Docker does not describe a container while it starts or stops it.
      if (!job_.is_running()) report(RunState::unhealthy, surveyed.error().message);
      changes_.reset();
      return SteadyTime::clock::now() + kUnsettledRoundPause;
    }
    containers_ = std::move(*surveyed);
    changes_ = news.changes;
    std::chrono::milliseconds stop_time = kComposeStopTime;
    for (const Container& each : containers_) stop_time += each.stop_timeout;
    status_.stop_timeout = std::max(stop_time, child::kDefaultStopTimeout);
  }
  if (!is_stop_due) advance(news);
  const SteadyTime now = SteadyTime::clock::now();
  const SteadyTime due =
      now + (is_unsettled_ || is_leaving_ ? kUnsettledRoundPause : kSettledRoundPause);
  return retry_at_ > now ? std::min(due, retry_at_) : due;
}

void ProjectRun::begin(Phase phase, std::function<Result<void>(const ProjectDirectory&)> work) {
  phase_ = phase;
  judged_state_ = RunState::starting;
  health_.reset();
  job_.start([this, work = std::move(work)](const BackgroundJob::IsUnwanted& is_unwanted) {
    return work(ProjectDirectory(host_.directory, is_unwanted));
  });
}

void ProjectRun::end_job(const Result<void>& result) {
  changes_.reset();
  if (phase_ == Phase::stopping) {
    status_.gives_up = is_leaving_;
  } else if (!result) {
    has_bad_files_ = result.error().code == ErrorCode::corrupt;
    note_failure(Phase::down, result.error().message, EXIT_FAILURE);
  } else if (phase_ == Phase::creating) {
    // A project that the user is writing for the first time has nothing to take over.
    const bool is_new = has_bad_files_ && setup_.project().record.name.empty();
    admission_.adopt(setup_.project(), !std::exchange(has_adopted_, true) && !is_new);
    note_ = setup_.project().note;
    phase_ = Phase::created;
  } else {
    spdlog::info("The project runs.");
    // A corrected mistake is no series of failures.
    if (std::exchange(has_bad_files_, false)) status_.failures = {};
    phase_ = Phase::running;
    sound_since_ = SteadyTime::clock::now();
    if (const std::string& url = host_.supervision.health_url; !url.empty())
      health_ = std::make_unique<child::HealthCheck>(url, surroundings_.cluster.can_work);
  }
}

void ProjectRun::advance(const DockerNews& news) {
  if (job_.is_running() || phase_ == Phase::stopping) return;
  // A daemon that restarts stops all containers, as if a user had done that.
  if (std::exchange(interruptions_, news.interruptions) != news.interruptions) phase_ = Phase::down;
  if (phase_ == Phase::down) {
    if (!may_retry()) return;
    if (!has_bad_files_) report(RunState::starting, {});
    begin(Phase::creating,
          [this](const ProjectDirectory& directory) { return setup_.create(directory); });
  } else if (!admission_.objection().empty()) {
    has_bad_files_ = true;
    note_failure(Phase::down, admission_.objection(), EXIT_FAILURE);
  } else if (phase_ == Phase::created) {
    begin(Phase::starting, [this](const ProjectDirectory& directory) {
      return directory.compose({"up", "--detach", "--no-build", "--pull", "never"},
                               setup_.project().pinned_definition);
    });
  } else {
    supervise(news);
  }
}

void ProjectRun::supervise(const DockerNews& news) {
  const SteadyTime now = SteadyTime::clock::now();
  ProjectState project = states_.judge(admission_.record(), containers_, news.stopped, now);
  is_unsettled_ = project.is_unsettled;
  if (health_ && project.state == RunState::running) {
    const child::HealthRecord checks = health_->record();
    project.state = checks.state();
    if (project.state != RunState::running) project.problem = health_->failure();
    if (project.state == RunState::unhealthy)
      project.problem.insert(0, "It fails its health checks. ");
    if (checks.is_unhealthy())
      std::ranges::copy_if(
          containers_, std::back_inserter(project.failed),
          [](const Container& each) { return each.is_service() && each.is_running; });
  }
  if (const std::optional<ProjectDefinition> edited = definition_.take_change()) {
    admission_.expect(*edited);
    watch_.wake();
  }
  admission_.hazards().look(containers_);
  judged_state_ = project.state;
  if (project.failed.empty()) {
    const std::string& remark = definition_.problem().empty() ? note_ : definition_.problem();
    phase_ = Phase::running;
    retry_at_ = {};
    if (project.state != RunState::running) sound_since_ = now;
    // A user who stops a service takes the matter in hand.
    const bool was_tended = std::exchange(is_tended_by_user_, project.is_tended_by_user);
    if ((is_tended_by_user_ && !was_tended) ||
        now - sound_since_ >= child::FailureStreak::kLongestPause)
      status_.failures = {};
    // Nodes of every release fail the status for this state, and quote the problem.
    if (const std::string& hazard = admission_.hazards().problem();
        project.state == RunState::running && !hazard.empty())
      return report(RunState::unhealthy, hazard);
    report(project.state, project.problem.empty() ? remark : project.problem);
  } else if (phase_ == Phase::running) {
    // Only Compose starts the services that wait for the failed one.
    note_failure(project.has_unstarted ? Phase::down : Phase::failing, project.problem,
                 project.exit_code);
  } else if (may_retry()) {
    begin(Phase::restarting, [failed = project.failed](const ProjectDirectory&) -> Result<void> {
      for (const Container& each : failed) {
        if (auto restarted = signal_container(each, "restart"); !restarted) return restarted;
      }
      return {};
    });
  }
}

// It is never better than when Docker last told.
RunState ProjectRun::state_without_docker() const {
  const auto has_ended = [](const Container& each) {
    return each.is_service() && each.is_running && !has_processes({each.id});
  };
  if (std::ranges::any_of(containers_, has_ended)) return RunState::exited;
  return judged_state_ == RunState::running && health_ ? health_->record().state() : judged_state_;
}

// The containers that it knows stay fenced. So without a successor, they continue.
void ProjectRun::bear_silence(const DockerNews& news) {
  const bool is_running = has_processes(watch_.known());
  report(is_running ? state_without_docker() : RunState::exited, news.problem);
  const bool is_long = SteadyTime::clock::now() - news.heard_at >= kMaxDockerSilence;
  if (status_.gives_up || (is_running && !is_long) ||
      !surroundings_.cluster.find_successors().has_ready)
    return;
  spdlog::warn("{} Leaving the volume to a standby.", news.problem);
  status_.gives_up = true;
}

void ProjectRun::note_failure(Phase next, std::string problem, std::uint8_t exit_code) {
  const SteadyTime now = SteadyTime::clock::now();
  child::FailureStreak& failures = status_.failures;
  failures.add(child::since_boot(), exit_code);
  exits_.add(exit_code, problem);
  phase_ = next;
  judged_state_ = RunState::exited;
  sound_since_ = now;
  retry_at_ = now + (has_bad_files_
                         ? std::min<child::FailureStreak::Millis>(failures.pause(), kBadFilesPause)
                         : failures.pause());
  if (!has_bad_files_ || problem != last_failure_) {
    spdlog::warn("Failures in a row on this host: {}. The next start is in {} s. {}",
                 failures.count(),
                 std::chrono::round<std::chrono::seconds>(retry_at_ - now).count(), problem);
  }
  last_failure_ = std::move(problem);
  report(RunState::exited, {});
}

bool ProjectRun::may_retry() {
  if (SteadyTime::clock::now() < retry_at_) return false;
  const bool has_failed_here = std::exchange(retry_at_, {}) != SteadyTime();
  is_leaving_ = has_failed_here && !has_bad_files_ && status_.failures.has_ended_turn() &&
                surroundings_.cluster.find_successors().has_ready_untried;
  if (is_leaving_) spdlog::warn("Leaving the volume, so that another host tries the project.");
  return !is_leaving_;
}

void ProjectRun::begin_stop() {
  // As for a command, an end that was asked for leaves no failure with the leader.
  if (!is_leaving_) status_.report.failures = 0;
  begin(Phase::stopping,
        [this, project = admission_.record().name](const ProjectDirectory& directory) {
          if (!project.empty()) std::ignore = directory.stop(project);
          // Compose may have failed, and others may use the volume too.
          const Result<std::vector<Container>> rest = inspect_containers(watch_.list());
          for (const Container& each : rest.value_or(std::vector<Container>())) {
            if (each.is_running) std::ignore = signal_container(each, "stop");
          }
          return Result<void>();
        });
}

void ProjectRun::report(RunState state, std::string problem) {
  status_.report = {.state = state,
                    .exit_code = status_.failures.last_exit_code(),
                    .failures = status_.failures.count()};
  if (status_.failures.count() == 0) last_failure_.clear();
  if (problem == last_failure_) problem.clear();
  status_.problem = last_failure_ + (last_failure_.empty() || problem.empty() ? "" : " ") + problem;
}

}  // namespace quorate::volume
