#include "clients/volume/compose/project_set.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstdlib>
#include <ranges>

#include "clients/child/lease_clock.hpp"
#include "clients/volume/compose/docker_takeover.hpp"
#include "clients/volume/compose/machine_checks.hpp"
#include "clients/volume/compose/managed_projects.hpp"
#include "clients/volume/compose/shared_networks.hpp"
#include "clients/volume/host/local_application.hpp"

namespace quorate::volume {
namespace {

// Each has a thread.
constexpr std::size_t kMaxProjects = 250;
constexpr std::chrono::milliseconds kDispatchPause{1'000};
constexpr std::chrono::milliseconds kPreparationPause{20};
// Then the user's command continues, and the host replaces an ordinary volume afterwards.
constexpr std::chrono::seconds kMaxReadingDelay{20};
// After this long without Docker, a container could have started unseen, or cannot be restarted.
constexpr std::chrono::seconds kMaxDockerSilence{10};
// For the projects outside the volume.
constexpr std::chrono::seconds kOthersCheckPause{10};

bool has_definition_at_top(CopyReader& files) {
  return std::ranges::any_of(kComposeFileNames,
                             [&](const char* name) { return files.status_at(name).has_value(); }) ||
         files.read_file(".env", kMaxProjectRecordBytes).value_or("").contains("COMPOSE_FILE");
}

}  // namespace

ProjectSet::ProjectSet(const HostOptions& host, const ComposeOptions& options,
                       ContainerWatch& watch, const WorkloadSurroundings& surroundings,
                       child::ExitLog& exits)
    : tree_(*surroundings.tree),
      records_(host.directory, files_),
      context_{.host = host,
               .options = options,
               .watch = watch,
               .files = files_,
               .records = records_,
               .user = user_,
               .cluster = surroundings.cluster,
               .exits = exits},
      thread_([this] { run(); }) {}

ProjectSetStatus ProjectSet::status() const {
  const MutexLock lock(mutex_);
  return status_;
}

std::shared_ptr<const ProjectsSummary> ProjectSet::summary() const {
  const MutexLock lock(mutex_);
  return summary_;
}

std::map<std::string, std::shared_ptr<ProjectRun>> ProjectSet::runs() const {
  const MutexLock lock(mutex_);
  return runs_;
}

bool ProjectSet::others_work(const std::string& path) const {
  const MutexLock lock(mutex_);
  return working_.size() > working_.count(path);
}

void ProjectSet::prepare_reading(InodeId inode, pid_t thread) {
  const std::optional<std::string> path = user_.note_reader(tree_, inode, thread);
  if (!path) return;
  const SteadyTime deadline = SteadyTime::clock::now() + kMaxReadingDelay;
  const auto is_late = [&] { return is_cancelled_ || SteadyTime::clock::now() >= deadline; };
  poll_until(deadline, kPreparationPause, [&] { return is_prepared_ || is_late(); });
  if (is_late()) return;
  const ProjectDirectory directory = context_.directory_at(*path).unless(is_late);
  const Result<ProjectDefinition> definition = directory.load_definition();
  const auto runs_under_another_name = [&](const ListedContainer& each) {
    return each.is_running && each.project != definition->name;
  };
  if (!definition ||
      std::ranges::any_of(context_.watch.known_at(*path).containers, runs_under_another_name))
    return;
  std::ignore = provide_networks(records_.all().projects[*path]);
  if (auto provided = provide_bound_volumes(directory, *definition, files_); !provided)
    spdlog::warn("{}", about_project(*path, provided.error().message));
}

void ProjectSet::stop() {
  if (!must_stop_.exchange(true)) context_.watch.wake();
}

void ProjectSet::cancel() {
  is_cancelled_ = true;
  restore_.cancel();
  for (const auto& [path, run] : runs()) run->cancel();
  context_.watch.wake();
}

void ProjectSet::run() {
  while (!is_cancelled_) {
    const DockerNews news = context_.watch.news();
    if (!news.problem.empty()) bear_silence(news);
    if (must_stop_ || leave_at_) {
      finish();
    } else if (news.problem.empty()) {
      if (!is_prepared_) prepare();
      if (is_prepared_) dispatch();
      if (is_prepared_) tend_volume();
    }
    publish(news);
    context_.watch.wait_for_change(news.changes, SteadyTime::clock::now() + kDispatchPause);
  }
  // The last round may have added one.
  cancel();
}

void ProjectSet::prepare() {
  using Condition = child::Observation::Condition;
  using Action = child::Decision::Action;
  const std::chrono::milliseconds now = child::since_boot();
  child::Observation seen{.condition = prepared_ ? Condition::absent : Condition::unstartable,
                          .exit_code = EXIT_FAILURE,
                          // All hosts have the same record.
                          .is_proven = prepared_ || prepared_.error().code != ErrorCode::corrupt};
  if (supervisor_.is_due(now, true)) seen.successors = context_.cluster.find_successors();
  const child::Decision decision = supervisor_.step(now, seen);
  if (decision.action == Action::start) {
    prepared_ = take_over_docker(context_);
    foreign_docker_ = describe_foreign_docker().value_or("");
    is_prepared_ = prepared_.has_value();
  } else if (decision.action == Action::pause) {
    context_.exits.add(decision.exit_code, prepared_.error().message);
    spdlog::warn("{} {}", supervisor_.describe_pause(), prepared_.error().message);
  } else if (decision.action == Action::yield) {
    spdlog::warn("Leaving the volume, so that another host tries the projects.");
    next_status_.failures = supervisor_.failures();
    next_status_.gives_up = true;
  }
}

void ProjectSet::dispatch() {
  // The copy ends a run's last share outside the lock, which its thread may be waiting for.
  for (const auto& [path, run] : runs()) {
    if (!run->is_over()) continue;
    const MutexLock lock(mutex_);
    runs_.erase(path);
  }
  const auto present = runs();
  restore_.advance([&](const std::string& path) { return present.contains(path); });
  for (const auto& [path, run] : present) {
    if (restore_.holds(path)) run->stop();
  }
  for (const std::string& path : records_.paths()) add(path, ProjectRun::Origin::recorded);
  for (const std::string& path : context_.watch.project_paths())
    add(path, ProjectRun::Origin::found);
  if (runs().empty() && !restore_.is_active() && has_definition_at_top(files_))
    add(kTopPath, ProjectRun::Origin::defined);
}

void ProjectSet::add(const std::string& path, ProjectRun::Origin origin) {
  const MutexLock lock(mutex_);
  if (runs_.contains(path) || restore_.holds(path) || runs_.size() == kMaxProjects) return;
  runs_[path] = std::make_shared<ProjectRun>(context_, path, origin,
                                             [this, path] { return others_work(path); });
}

void ProjectSet::tend_volume() {
  user_.forget_unclaimed();
  const Result<void> kept = records_.keep_file();
  record_problem_ =
      kept ? "" : "A takeover would miss the last changes to the projects. " + kept.error().message;
  if (const WatchedContainers strays = context_.watch.known_at(""); strays.marks != stray_marks_) {
    ProjectRecord none;
    if (strays_.survey(strays.containers, {.definition = {}}, none)) stray_marks_ = strays.marks;
  }
  // As after `docker volume prune`. A project may name one as external.
  if (const std::uint64_t removals = context_.watch.news().removals;
      removals != removals_ && create_stored_volumes(context_.host.directory, records_.all(),
                                                     names_of_stored_volumes(files_)))
    removals_ = removals;
  if (SteadyTime::clock::now() < others_due_) return;
  others_due_ = SteadyTime::clock::now() + kOthersCheckPause;
  const std::filesystem::path& top = context_.host.directory;
  const std::string others =
      join_problems({describe_unreplicated_project(context_.watch.known(), top),
                     describe_divided_network(records_.all(), top)});
  if (std::exchange(of_others_, others) != others && !others.empty()) spdlog::warn("{}", others);
}

// The containers that it knows stay fenced. So without a successor, they continue.
void ProjectSet::bear_silence(const DockerNews& news) {
  const bool is_running = has_processes(context_.watch.known());
  const bool is_long = SteadyTime::clock::now() - news.heard_at >= kMaxDockerSilence;
  if (must_stop_ || next_status_.gives_up || (is_running && !is_long)) return;
  const child::Successors successors = context_.cluster.find_successors();
  if (!successors.has_ready) {
    if (is_running || !is_long || !successors.has_untried) return;
    // This was its try.
    while (!next_status_.failures.has_ended_turn())
      next_status_.failures.add(child::since_boot(), EXIT_FAILURE);
  }
  spdlog::warn("{} Leaving the volume to a standby.", news.problem);
  next_status_.gives_up = true;
}

void ProjectSet::finish() {
  restore_.cancel();
  const auto all = runs();
  for (const auto& [path, run] : all) run->stop();
  const Result<std::vector<Container>> strays =
      inspect_containers(context_.watch.known_at("").containers);
  for (const Container& each : strays.value_or(std::vector<Container>())) {
    if (each.is_running) std::ignore = signal_container(each, "stop");
  }
  next_status_.has_stopped =
      std::ranges::all_of(all, [](const auto& each) { return each.second->is_over(); });
  if (leave_at_ && !must_stop_)
    next_status_.gives_up |= next_status_.has_stopped || SteadyTime::clock::now() >= *leave_at_;
}

void ProjectSet::publish(const DockerNews& news) {
  using State = ApplicationReport::State;
  std::vector<ProjectStatus> projects;
  std::set<std::string> working;
  next_status_.stop_timeout = child::kDefaultStopTimeout;
  for (const auto& [path, run] : runs()) {
    const ProjectStatus& project = projects.emplace_back(run->status());
    if (project.works()) working.insert(path);
    next_status_.stop_timeout = std::max(next_status_.stop_timeout, project.stop_timeout);
  }
  if (const auto failed = std::ranges::find(projects, true, &ProjectStatus::gives_up);
      failed != projects.end() && !leave_at_) {
    leave_at_ = SteadyTime::clock::now() +
                context_.host.supervision.stop_timeout.value_or(next_status_.stop_timeout);
    next_status_.failures = failed->failures;
    next_status_.failed_project = failed->listed.path;
    context_.watch.wake();
  }
  const bool lacks_top =
      std::ranges::none_of(projects, [](const auto& each) { return each.listed.path == kTopPath; });
  const bool is_full = projects.size() == kMaxProjects;
  ProjectsSummary summary = is_prepared_ && !(projects.empty() && restore_.is_active())
                                ? summarize_projects(std::move(projects))
                                : ProjectsSummary();
  ApplicationReport& report = summary.report;
  if (!prepared_)
    report = {.state = State::exited,
              .exit_code = EXIT_FAILURE,
              .failures = supervisor_.failures().count()};
  if (!news.problem.empty() && !has_processes(context_.watch.known())) report.state = State::exited;
  const std::string hazard = join_problems(
      {foreign_docker_, record_problem_, restore_.problem(), strays_.objection(),
       is_full ? fmt::format("A volume can have fewer than {} projects.", kMaxProjects) : ""});
  if (report.state == State::running && !hazard.empty()) report.state = State::unhealthy;
  // As for a command, an end that was asked for leaves no failure with the leader.
  if (must_stop_) report.failures = 0;
  const bool ignores_health =
      lacks_top && !summary.projects.empty() && !context_.host.supervision.health_url.empty();
  summary.problem = join_problems(
      {news.problem, prepared_ ? "" : prepared_.error().message, hazard, summary.problem,
       of_others_,
       ignores_health
           ? "--health checks only a project at the top. Give the services health checks."
           : ""});
  const MutexLock lock(mutex_);
  working_ = std::move(working);
  status_ = next_status_;
  summary_ = std::make_shared<ProjectsSummary>(std::move(summary));
}

}  // namespace quorate::volume
