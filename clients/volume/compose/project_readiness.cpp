#include "clients/volume/compose/project_readiness.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "clients/volume/compose/bound_volumes.hpp"
#include "clients/volume/compose/definition_watch.hpp"
#include "clients/volume/compose/record_keeper.hpp"
#include "clients/volume/compose/shared_networks.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::seconds kReadinessPause{2};
// Docker's events tell of most changes sooner.
constexpr std::chrono::seconds kSoundDockerPause{30};
constexpr std::chrono::seconds kUnsoundDockerPause{3};
constexpr std::chrono::seconds kMaxReadinessAge{60};

Result<void> naming_project(const std::string& path, Result<void> result) {
  if (!result) result.error().message = about_project(path, result.error().message);
  return result;
}

Result<void> check_docker_volumes(const ProjectRecord& project,
                                  const std::vector<DockerVolume>& volumes) {
  for (const auto& [key, service] : project.services) {
    if (service.wish != Wish::up) continue;
    for (const DockerVolume& each : volumes) {
      if (service.volumes.contains(each.name) && each.kind != DockerVolume::Kind::replicated)
        return volume_in_the_way(each.name);
    }
    for (const std::string& name : service.external_volumes) {
      if (std::ranges::count(volumes, name, &DockerVolume::name) == 0)
        return machine_lacks("the external Docker volume " + name + ".");
    }
  }
  return {};
}

}  // namespace

ProjectReadiness::ProjectReadiness(const HostOptions& host, ContainerWatch& watch)
    : host_(host),
      watch_(watch),
      images_([&watch] { watch.wake(); }),
      rehearsal_(host.directory, [&watch] { watch.wake(); }),
      thread_(std::bind_front(&ProjectReadiness::run, this)) {}

void ProjectReadiness::follow(CopyReader& files) {
  const std::string stamp =
      files.status(kRootInode) ? "/" + stamp_of_file(files, kProjectRecordName) : "";
  files_ = &files;
  if (std::exchange(seen_stamp_, stamp) != stamp) watch_.wake();
}

std::string ProjectReadiness::problem() const {
  if (auto watched = watch_.check_progress(); !watched) return watched.error().message;
  const MutexLock lock(mutex_);
  if (SteadyTime::clock::now() - checked_at_ < kMaxReadinessAge) return problem_;
  return "Its checks hang, as on a path that a project mounts.";
}

void ProjectReadiness::cancel() {
  thread_.request_stop();
  images_.cancel();
  rehearsal_.cancel();
}

void ProjectReadiness::run(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    const DockerNews news = watch_.news();
    const std::optional<Result<void>> ready = check(news);
    MutexLock lock(mutex_);
    checked_at_ = SteadyTime::clock::now();
    const std::string problem = !ready ? problem_ : (*ready ? "" : ready->error().message);
    if (std::exchange(problem_, problem) != problem && !stop.stop_requested() &&
        !problem.ends_with(kUnrehearsed))
      spdlog::info("{}", problem.empty() ? "This host is ready to run the projects." : problem);
    lock.unlock();
    watch_.wait_for_change(news.changes, SteadyTime::clock::now() + kReadinessPause);
  }
  // The last round may have begun a job.
  images_.cancel();
  rehearsal_.cancel();
}

std::optional<Result<void>> ProjectReadiness::check(const DockerNews& news) {
  if (!news.problem.empty()) {
    docker_due_ = {};
    rehearsal_.expire();
    return fail(ErrorCode::node_unavailable, news.problem);
  }
  if (auto kept = keep_containers_down(); !kept) return kept;
  if (!has_checked_compose_) {
    if (auto usable = check_docker_and_compose(); !usable) return usable;
    has_checked_compose_ = true;
  }
  CopyReader* const files = files_;
  if (files == nullptr || !read_record(*files) || thread_.get_stop_token().stop_requested())
    return std::nullopt;
  if (!expected_.empty() && !record_.processor.empty() &&
      record_.processor != processor_of_machine())
    return fail(ErrorCode::precondition_failed, "Its processor is " + processor_of_machine() +
                                                    ", but the images are for " +
                                                    record_.processor + ".");
  if (std::exchange(removals_, news.removals) != news.removals) {
    docker_due_ = {};
    rehearsal_.expire();
  }
  if (images_.take_news()) docker_due_ = {};
  if (rehearsal_.take_news()) docker_due_ = {};
  if (SteadyTime::clock::now() >= docker_due_) {
    docker_ = prepare_docker(*files);
    docker_due_ = SteadyTime::clock::now() + (docker_ ? kSoundDockerPause : kUnsoundDockerPause);
  }
  rehearsal_.advance(expected_, *files);
  if (!docker_) return docker_;
  for (const auto& [path, project] : expected_) {
    if (auto able = naming_project(path, check_project(path, project)); !able) return able;
  }
  return Result<void>();
}

// Docker would start them at boot.
Result<void> ProjectReadiness::keep_containers_down() {
  std::set<std::string> paths = watch_.project_paths();
  paths.insert("");
  WatchedContainers all;
  for (const std::string& path : paths) {
    const WatchedContainers own = watch_.known_at(path);
    all.containers.insert(all.containers.end(), own.containers.begin(), own.containers.end());
    all.marks.insert(all.marks.end(), own.marks.begin(), own.marks.end());
  }
  if (all.marks == marks_) return {};
  const Result<std::vector<Container>> containers = inspect_containers(all.containers);
  if (!containers) return fail(containers);
  for (const Container& each : *containers) {
    // An owner must first note a container's policy.
    if (thread_.get_stop_token().stop_requested()) return {};
    if (auto switched = switch_off_restarts(each); !switched) return switched;
  }
  marks_ = std::move(all.marks);
  return {};
}

bool ProjectReadiness::read_record(CopyReader& files) {
  const std::string stamp = stamp_of_file(files, kProjectRecordName);
  if (!files.status(kRootInode)) return false;
  if (record_stamp_ == stamp) return true;
  Result<VolumeRecord> record = read_volume_record(files);
  if (!record && record.error().code != ErrorCode::corrupt) return false;
  // Every host would fail at a damaged one, and the owner says so.
  record_ = std::move(record).value_or(VolumeRecord());
  record_stamp_ = stamp;
  expected_ = record_.projects;
  std::erase_if(expected_,
                [](const auto& each) { return !each.second.is_up() || !each.second.is_proven; });
  docker_due_ = {};
  return true;
}

// It does all that it can, and returns the first fault.
Result<void> ProjectReadiness::prepare_docker(CopyReader& files) {
  // A project may name these as external ones.
  if (auto created =
          create_stored_volumes(host_.directory, record_, names_of_stored_volumes(files));
      !created)
    return created;
  const Result<std::vector<ListedContainer>> containers = list_containers();
  const Result<std::vector<DockerVolume>> volumes =
      containers ? DockerVolume::list(host_.directory) : fail(containers);
  if (!volumes) return fail(volumes);
  Result<void> first;
  for (const auto& [path, project] : expected_) {
    if (first) first = naming_project(path, provide_fixed_networks(project, record_));
  }
  for (const bool is_expected : {true, false}) {
    for (const auto& [path, project] : record_.projects) {
      if (expected_.contains(path) != is_expected || thread_.get_stop_token().stop_requested())
        continue;
      const auto note = [&first, is_expected, at = path](Result<void> result) {
        if (first && is_expected) first = naming_project(at, std::move(result));
      };
      for (const auto& [name, service] : project.services) {
        const Result<void> stocked = images_.check(service.image);
        if (service.wish == Wish::up) note(stocked);
      }
      for (const auto& [name, image] : project.other_images) note(images_.check(image));
      note(check_docker_volumes(project, *volumes));
      note(check_project_name(project.name, *containers, host_.directory));
      if (const Result<MachineNeeds> needs = rehearsal_.result(path, project))
        note(needs->check_docker(*containers, host_.directory));
      note(provide_networks(project));
    }
  }
  return first;
}

Result<void> ProjectReadiness::check_project(const std::string& path,
                                             const ProjectRecord& project) const {
  for (const auto& [name, service] : project.services) {
    if (service.wish != Wish::up) continue;
    for (const std::string& outside : service.outside_paths) {
      if (auto present = check_outside_path(outside, host_.directory); !present) return present;
    }
  }
  const Result<MachineNeeds> needs = rehearsal_.result(path, project);
  if (!needs) return fail(needs);
  return needs->check_devices_and_ports(host_.floating_address ? host_.floating_address->text()
                                                               : "");
}

}  // namespace quorate::volume
