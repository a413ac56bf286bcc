#include "clients/volume/compose/project_survey.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "clients/volume/compose/bound_volumes.hpp"
#include "clients/volume/compose/project_images.hpp"
#include "clients/volume/compose/service_wishes.hpp"
#include "clients/volume/compose/shared_networks.hpp"

namespace quorate::volume {
namespace {

// An image may be pushed later, or its registry may have been away.
constexpr std::chrono::minutes kRegistryRetryPause{10};

}  // namespace

ProjectSurvey::ProjectSurvey(const ProjectContext& context, std::string path,
                             std::function<bool()> is_unwanted)
    : context_(context),
      path_(std::move(path)),
      is_unwanted_(std::move(is_unwanted)),
      record_(context.records.all().projects[path_]),
      stored_(record_),
      registry_due_(SteadyTime::clock::now() + kRegistryRetryPause) {}

Result<ProjectSight> ProjectSurvey::look(const HostActivity& host) {
  // This comes first, so that the containers show all that an ended command has done.
  UserActivity user = context_.user.take_activity(path_);
  user.ended.insert(user.ended.begin(), user_.ended.begin(), user_.ended.end());
  user_ = std::move(user);
  follow_definition();
  if (auto followed = follow_containers(host); !followed) {
    marks_.reset();
    return fail(followed);
  }
  const DockerNews news = context_.watch.news();
  ProjectSight sight{
      .judged = states_.judge(record_, containers_, news.stopped, SteadyTime::clock::now()),
      .is_user_starting = user_.is_starting,
      .is_user_stopping = user_.is_stopping,
      .objection = admission_.objection()};
  if (sight.judged.is_unsettled) marks_.reset();
  if (host.has_been_busy) seen_.clear();
  if (!host.is_busy && news.interruptions == host.interruptions) follow_user(host, sight);
  follow_doubts();
  // A cancelled program must not pass for an invalid definition.
  if (is_unwanted_()) return fail(ErrorCode::shutting_down, "The ownership ends.");
  if (auto stored = store(); !stored) return fail(stored);
  if (!host.is_busy) sight.is_changed = std::exchange(is_changed_, false);
  if (record_.is_up()) admission_.hazards().look(containers_);
  for (const std::string& each :
       {admission_.stranger(), proof_.problem(), admission_.hazards().problem()}) {
    if (!each.empty() && (record_.is_up() || each == admission_.stranger())) sight.hazard = each;
  }
  if (!containers_.empty() && !context_.files.status_at(path_)) {
    sight.hazard =
        "Its directory is gone. If you have moved it, run `docker compose up -d --force-recreate` "
        "there. Otherwise, run `docker compose -p " +
        record_.name + " down`.";
  } else if (!definition_.validity()) {
    sight.remark = "A takeover would fail: " + definition_.validity().error().message;
  }
  return sight;
}

void ProjectSurvey::follow_definition() {
  const DefinitionWatch::Look look = definition_.look(record_.is_up());
  if (!look.is_loaded) return;
  // The former owner may have missed the last edit.
  is_changed_ |= look.is_edited || (record_.is_proven && !record_.stamp.empty() &&
                                    record_.stamp != definition_.stamp());
  if (!definition_.validity()) return;
  if (std::exchange(record_.stamp, definition_.stamp()) != definition_.stamp())
    inherited_doubt_.clear();
  admission_.hazards().expect(definition_.definition());
  has_new_needs_ = true;
  marks_.reset();
}

// By default, it is named after the directory, and so are its volumes and networks.
void ProjectSurvey::choose_name(const std::vector<ListedContainer>& listed) {
  const ProjectDefinition& definition = definition_.definition();
  const bool runs = std::ranges::any_of(listed, [this](const ListedContainer& each) {
    return each.is_running && each.project == record_.name;
  });
  if (!definition.name.empty() && definition.name != record_.name && !runs) {
    if (!record_.name.empty())
      spdlog::warn("The project {} is now named {}.", record_.name, definition.name);
    record_.name = definition.name;
  }
  if (record_.name.empty() && !listed.empty()) record_.name = listed.front().project;
  const auto volumes = definition.volumes | std::views::keys;
  context_.watch.include(path_, record_.name, {volumes.begin(), volumes.end()});
}

Result<void> ProjectSurvey::follow_containers(const HostActivity& host) {
  // The events may lag behind a command's end.
  if ((host.has_been_busy && !host.is_busy) || !user_.ended.empty()) {
    if (auto listed = context_.watch.list(); !listed) return fail(listed);
    marks_.reset();
  }
  const std::uint64_t removals = context_.watch.news().removals;
  has_new_needs_ |= std::exchange(removals_, removals) != removals;
  const WatchedContainers watched = context_.watch.known_at(path_);
  if (marks_ == watched.marks && !has_new_needs_) return {};
  choose_name(watched.containers);
  const ProjectDefinition& definition = definition_.definition();
  const bool has_user_started =
      user_.is_starting ||
      std::ranges::count(user_.ended, UserCommand::Kind::starts, &UserCommand::kind) != 0;
  Result<std::vector<Container>> surveyed =
      admission_.survey(watched.containers,
                        {.definition = definition,
                         .is_takeover = host.is_takeover,
                         .is_user_starting = has_user_started},
                        record_);
  if (!surveyed) return fail(surveyed);
  for (const Container& each : *surveyed) {
    if (!each.is_service() || std::ranges::count(containers_, each.id, &Container::id) != 0)
      continue;
    has_new_needs_ = true;
    if (host.has_been_busy || each.project != record_.name) continue;
    is_changed_ = true;
    inherited_doubt_.clear();
    proof_.add(each.id, definition_.stamp());
  }
  containers_ = std::move(*surveyed);
  marks_ = watched.marks;
  // A project of that name in another directory must not get these volumes.
  if (!std::exchange(has_new_needs_, false) || definition.name != record_.name ||
      (containers_.empty() && record_.services.empty()))
    return {};
  // After an edit, or `docker compose down -v`, an `up` could otherwise create ordinary ones.
  Result<void> recorded;
  // The user may be removing the project.
  if (definition_.validity())
    recorded = provide_bound_volumes(directory_, definition, context_.files);
  if (recorded) recorded = record_bound_volumes(directory_, definition, record_);
  record_networks(definition, record_);
  record_other_images(definition, record_);
  has_new_needs_ = !recorded;
  return recorded;
}

void ProjectSurvey::follow_user(const HostActivity& host, ProjectSight& sight) {
  const ProjectDefinition& definition = definition_.definition();
  const ProjectRecord former = record_;
  const std::set<std::string> stopped = update_wishes(record_, {.definition = definition,
                                                                .services = sight.judged.services,
                                                                .user = user_,
                                                                .needs_setup = host.needs_setup,
                                                                .seen = seen_});
  ContainerIds ids;
  for (const Container& each : containers_) {
    if (!each.is_service() || each.project != record_.name) continue;
    seen_.insert(each.service);
    if (stopped.contains(each.service) && !each.is_running) ids.insert(each.id);
  }
  context_.watch.note_stopped(ids);
  // The verdict is outdated then, and must restart nothing.
  sight.is_user_stopping |= !stopped.empty();
  sight.has_started_all = has_started_all(record_, sight.judged.services);
  if (user_.is_starting && !sight.has_started_all) return;
  sight.was_started_by_user =
      std::ranges::count(user_.ended, UserCommand::Kind::starts, &UserCommand::kind) != 0;
  is_changed_ |= sight.was_started_by_user || record_ != former;
  if (sight.was_started_by_user) inherited_doubt_.clear();
  user_.ended.clear();
  if (!definition.name.empty()) {
    std::erase_if(record_.services, [&](const auto& each) {
      const auto sighted = sight.judged.services.find(each.first);
      const bool is_wanted =
          each.second.wish == Wish::up && definition.all_services.contains(each.first);
      return !definition.services.contains(each.first) && !is_wanted &&
             sighted != sight.judged.services.end() && !sighted->second.has_container;
    });
  }
  if (!user_.is_starting) proof_.look(containers_, definition_);
  awaits_proof_ |= is_changed_;
  if (sight.has_started_all && sight.objection.empty() && runs_as_defined() && !host.needs_setup) {
    record_.is_proven = true;
    awaits_proof_ = false;
  } else if (awaits_proof_) {
    record_.is_proven = false;
  }
}

// Another host could do no better.
void ProjectSurvey::follow_doubts() {
  record_.doubt = inherited_doubt_;
  for (const std::string& each : {proof_.problem(), admission_.doubt()}) {
    if (!each.empty()) record_.doubt = each;
  }
  const OrErrno<struct stat> directory = context_.files.status_at(path_);
  if (directory) record_.inode = directory->st_ino;
  if (!directory || !record_.doubt.empty()) record_.is_proven = false;
}

bool ProjectSurvey::is_moved() const {
  if (record_.inode == 0 || context_.files.status_at(path_)) return false;
  const OrErrno<struct stat> directory = context_.files.status(record_.inode);
  return directory && directory->st_nlink != 0 &&
         std::ranges::none_of(context_.records.all().projects, [this](const auto& each) {
           return each.first != path_ &&
                  (each.second.inode == record_.inode || each.second.name == record_.name);
         });
}

Result<void> ProjectSurvey::check_host_may_create() const {
  if (is_moved())
    return fail(ErrorCode::precondition_failed,
                "Its directory has been moved. Run `docker compose up -d` there.");
  if (record_.doubt.empty()) return definition_.validity();
  return fail(ErrorCode::precondition_failed, record_.doubt);
}

bool ProjectSurvey::runs_as_defined() const {
  return definition_.validity() &&
         std::ranges::all_of(definition_.definition().services, [this](const auto& each) {
           const auto recorded = record_.services.find(each.first);
           return recorded != record_.services.end() &&
                  (recorded->second.wish != Wish::up || each.second.image.empty() ||
                   each.second.image == recorded->second.image.name);
         });
}

Result<void> ProjectSurvey::prepare_start(bool reloads) {
  if (reloads) definition_.expire();
  follow_definition();
  if (auto certain = check_host_may_create(); !certain) return certain;
  choose_name(context_.watch.known_at(path_).containers);
  for (const auto& [name, service] : definition_.definition().services)
    record_.services.try_emplace(name);
  return {};
}

// A digest is stored before its registry is asked, so that no takeover runs an older image
// meanwhile.
Result<void> ProjectSurvey::store() {
  if (record_.services.empty()) return {};
  const bool retries = SteadyTime::clock::now() >= registry_due_;
  if (record_ == stored_ && !retries) return {};
  if (record_ != stored_) {
    if (auto stored = context_.records.store(path_, record_); !stored) return stored;
    stored_ = record_;
  }
  if (retries) registry_due_ = SteadyTime::clock::now() + kRegistryRetryPause;
  ProjectRecord confirmed = record_;
  confirm_digests(directory_, definition_.definition(), confirmed, retries);
  if (confirmed != record_ && !is_unwanted_()) {
    record_ = std::move(confirmed);
    if (auto stored = context_.records.store(path_, record_); !stored) return stored;
    stored_ = record_;
  }
  if (const std::string list = record_.unreplicated();
      std::exchange(unreplicated_, list) != list && !list.empty())
    spdlog::warn("{}",
                 about_project(path_, "Not replicated, so each host has its own: " + list + "."));
  return {};
}

bool ProjectSurvey::is_removed() const {
  const OrErrno<struct stat> directory = context_.files.status_at(path_);
  return containers_.empty() &&
         ((!directory && directory.error() == ENOENT && !(record_.is_up() && is_moved())) ||
          (!record_.is_up() && definition_.stamp().empty()));
}

}  // namespace quorate::volume
