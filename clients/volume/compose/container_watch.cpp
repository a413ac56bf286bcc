#include "clients/volume/compose/container_watch.hpp"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/util/unix_time.hpp"
#include "clients/cpp/api_client.hpp"
#include "clients/volume/compose/project_record.hpp"
#include "clients/volume/host/path_checks.hpp"

namespace quorate::volume {
namespace {

// Each request for events ends after this time, which shows that the daemon works.
constexpr std::chrono::seconds kEventWindow{2};
constexpr std::chrono::milliseconds kDockerRetryPause{200};
constexpr std::chrono::seconds kMaxPathSearchTime{10};
constexpr std::size_t kMaxEventBytes = 4UL * 1024 * 1024;
constexpr const char* kEventFilter =
    R"({"type":["container","volume","network","image"],"event":["create","start","die","stop",)"
    R"("kill","destroy","update","health_status","pause","unpause","delete","untag"]})";

std::string docker_time(std::int64_t time_ns) {
  return fmt::format("{}.{:09}", time_ns / std::nano::den, time_ns % std::nano::den);
}

}  // namespace

bool is_defined_in(const ListedContainer& container, const std::filesystem::path& directory) {
  return container.project_directory.is_absolute() &&
         leads_into(container.project_directory, directory);
}

ContainerWatch::ContainerWatch(std::filesystem::path directory)
    : directory_(std::move(directory)),
      event_thread_(
          repeat_in_background([this](const std::stop_token&) { return follow_events(); })),
      daemon_thread_(
          repeat_in_background([this](const std::stop_token&) { return await_end_of_daemon(); })) {}

void ContainerWatch::give_to(const ContainerFence* fence) {
  const MutexLock lock(mutex_);
  fence_ = fence;
  if (fence == nullptr) return kill_containers(known_ids());
  for (const std::string& id : known_ids()) fence->add(id);
}

void ContainerWatch::include(const std::string& path, std::string project,
                             std::set<std::string> volumes) {
  const MutexLock lock(mutex_);
  included_[path] = {.project = std::move(project), .volumes = std::move(volumes)};
}

void ContainerWatch::forget(const std::string& container) {
  const MutexLock lock(mutex_);
  if (known_.erase(container) != 0 && fence_ != nullptr) fence_->forget(container);
}

void ContainerWatch::note_stopped(const ContainerIds& containers) {
  const MutexLock lock(mutex_);
  news_.stopped.insert(containers.begin(), containers.end());
}

ContainerWatch::Place ContainerWatch::place_of(const ListedContainer& container) const {
  if (container.project_directory.is_absolute()) {
    if (const auto path = path_within(container.project_directory, directory_))
      return {.uses_directory = true, .path = *path};
  }
  return {.uses_directory = std::ranges::any_of(container.mounts, [&](const ContainerMount& mount) {
            return mount.volume.empty() && leads_into(mount.source, directory_);
          })};
}

bool ContainerWatch::is_included(const ListedContainer& container) const {
  return std::ranges::any_of(included_ | std::views::values, [&](const Included& each) {
    return (!each.project.empty() && container.project == each.project) ||
           std::ranges::any_of(container.mounts, [&](const ContainerMount& mount) {
             return each.volumes.contains(mount.volume);
           });
  });
}

// With COMPOSE_FILE in its .env, the containers of the project at the top name another directory.
std::string ContainerWatch::path_of(const MarkedContainer& container) const {
  const auto top = included_.find(kTopPath);
  const bool is_of_top = !container.path.empty() && top != included_.end() &&
                         top->second.project == container.listed.project;
  return is_of_top ? kTopPath : container.path;
}

Result<std::vector<ListedContainer>> ContainerWatch::list() {
  Result<std::vector<ListedContainer>> containers = list_containers();
  if (!containers) return containers;
  MutexLock first_lock(mutex_);
  const std::map<std::string, Place> judged = places_;
  const auto search = searches_.insert(SteadyTime::clock::now());
  first_lock.unlock();
  const auto key_of = [](const ListedContainer& each) {
    return each.id + std::to_string(each.mounts.size());
  };
  // Following links may block, so the mutex is free, and each container's are followed only once.
  std::map<std::string, Place> places;
  for (const ListedContainer& each : *containers) {
    const auto known = judged.find(key_of(each));
    places[key_of(each)] = known != judged.end() ? known->second : place_of(each);
  }
  const MutexLock lock(mutex_);
  searches_.erase(search);
  places_ = std::move(places);
  std::vector<ListedContainer> own;
  for (const ListedContainer& each : *containers) {
    const Place& place = places_.at(key_of(each));
    if (!place.uses_directory && !is_included(each)) continue;
    own.push_back(each);
    const bool is_new = !known_.contains(each.id);
    MarkedContainer& known = known_[each.id];
    known = {.listed = each, .path = place.path, .mark = is_new ? ++news_.changes : known.mark};
    if (fence_ != nullptr && is_new) fence_->add(each.id);
    if (fence_ == nullptr && each.is_running && has_processes({each.id})) {
      kill_containers({each.id});
      spdlog::warn("Killed the container {}, since this host does not own the volume.", each.name);
    }
  }
  changed_.notify_all();
  return own;
}

Result<void> ContainerWatch::check_progress() const {
  const MutexLock lock(mutex_);
  if (searches_.empty() || SteadyTime::clock::now() < *searches_.begin() + kMaxPathSearchTime)
    return {};
  return fail(
      ErrorCode::io_error,
      "A path that a container mounts does not respond, so new containers cannot be fenced.");
}

ContainerIds ContainerWatch::known() const {
  const MutexLock lock(mutex_);
  return known_ids();
}

ContainerIds ContainerWatch::known_ids() const {
  const auto ids = known_ | std::views::keys;
  return {ids.begin(), ids.end()};
}

WatchedContainers ContainerWatch::known_at(const std::string& path) const {
  const MutexLock lock(mutex_);
  WatchedContainers found;
  for (const auto& [id, each] : known_) {
    if (path_of(each) != path) continue;
    found.containers.push_back(each.listed);
    found.marks.push_back(each.mark);
  }
  std::ranges::sort(found.containers, {}, &ListedContainer::name);
  return found;
}

std::map<std::string, MarkedContainer> ContainerWatch::known_with_marks() const {
  const MutexLock lock(mutex_);
  std::map<std::string, MarkedContainer> all = known_;
  for (MarkedContainer& each : all | std::views::values) each.path = path_of(each);
  return all;
}

std::map<std::string, std::uint64_t> ContainerWatch::marks() const {
  const MutexLock lock(mutex_);
  std::map<std::string, std::uint64_t> all;
  for (const auto& [id, each] : known_) all[id] = each.mark;
  return all;
}

std::set<std::string> ContainerWatch::project_paths() const {
  const MutexLock lock(mutex_);
  std::set<std::string> paths;
  for (const auto& [id, each] : known_) paths.insert(path_of(each));
  paths.erase("");
  return paths;
}

DockerNews ContainerWatch::news() const {
  const MutexLock lock(mutex_);
  return news_;
}

void ContainerWatch::wait_for_change(std::uint64_t changes, SteadyTime deadline) {
  const MutexLock lock(mutex_);
  while (news_.changes == changes && changed_.wait_until(mutex_, deadline)) continue;
}

void ContainerWatch::wake() {
  const MutexLock lock(mutex_);
  ++news_.changes;
  changed_.notify_all();
}

// Docker replays the events since a given time, so none is missed between two requests.
SteadyTime ContainerWatch::follow_events() {
  Result<std::string> lines;
  // The clock may also have been set back.
  if (const std::int64_t now_ns = unix_ns(); since_ns_ == 0 || since_ns_ > now_ns) {
    since_ns_ = now_ns;
    is_list_due_ = true;
  }
  if (is_list_due_) {
    if (auto listed = list(); !listed) lines = fail(listed);
  } else {
    lines = await_events();
  }
  is_list_due_ = !lines || !lines->empty();
  const std::string events = lines.value_or("");
  for (const auto line : std::views::split(events, '\n'))
    note_event(JsonTree::parse(std::string_view(line), nullptr, false));
  const SteadyTime now = SteadyTime::clock::now();
  const std::string problem = lines ? "" : lines.error().message;
  const MutexLock lock(mutex_);
  if (lines) news_.heard_at = now;
  if (std::exchange(news_.problem, problem).empty() != problem.empty()) {
    ++news_.changes;
    changed_.notify_all();
  }
  return lines ? now : now + kDockerRetryPause;
}

// Short requests can miss a restart, because systemd holds them until the next daemon runs. So this
// one has no end of its own.
SteadyTime ContainerWatch::await_end_of_daemon() {
  [[maybe_unused]] const Result<JsonTree> ended =
      ask_docker({.path = "/events?filters=" + url_encoded(R"({"type":["daemon"]})"),
                  .time = {},
                  .take_body = [](std::string_view) { return true; }});
  const MutexLock lock(mutex_);
  ++news_.interruptions;
  // A daemon that ends stops all containers, as if a user had done that.
  news_.stopped.clear();
  ++news_.changes;
  changed_.notify_all();
  return SteadyTime::clock::now() + kDockerRetryPause;
}

Result<std::string> ContainerWatch::await_events() const {
  const std::int64_t until_ns = unix_ns() + std::chrono::nanoseconds(kEventWindow).count();
  std::string lines;
  const Result<JsonTree> ended = ask_docker(
      {.path = "/events?since=" + docker_time(since_ns_) + "&until=" + docker_time(until_ns) +
               "&filters=" + url_encoded(kEventFilter),
       .time = kEventWindow + kDockerPatience,
       .take_body = [&lines](std::string_view bytes) {
         lines += bytes;
         return !lines.ends_with('\n') && lines.size() < kMaxEventBytes;
       }});
  if (!lines.empty()) return lines;
  if (!ended) return fail(ended);
  const bool is_early = unix_ns() < until_ns - std::chrono::nanoseconds(kEventWindow).count() / 4;
  if (is_early) return fail(ErrorCode::node_unavailable, "Docker is stopping.");
  return lines;
}

void ContainerWatch::note_event(const JsonTree& event) {
  since_ns_ = std::max(since_ns_, json_number(event, "timeNano", -1) + 1);
  const JsonTree& actor = json_field(event, "Actor");
  const std::string id = json_text(actor, "ID");
  const std::string action = json_text(event, "Action");
  const std::string signal = json_text(json_field(actor, "Attributes"), "signal");
  const MutexLock lock(mutex_);
  if (const auto known = known_.find(id); known != known_.end()) {
    known->second.mark = news_.changes + 1;
  } else if (json_text(event, "Type") != "container" && action != "create") {
    ++news_.removals;
  } else {
    return;
  }
  // Other signals may only ask for a reload.
  if (action == "stop" || (action == "kill" && signal == "9")) news_.stopped.insert(id);
  if (action == "start" || action == "destroy") news_.stopped.erase(id);
  if (action == "destroy" && known_.erase(id) != 0 && fence_ != nullptr) fence_->forget(id);
  ++news_.changes;
  changed_.notify_all();
}

}  // namespace quorate::volume
