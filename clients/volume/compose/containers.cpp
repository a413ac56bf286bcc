#include "clients/volume/compose/containers.hpp"

#include <algorithm>

#include "clients/volume/compose/ways_out.hpp"

namespace quorate::volume {
namespace {

constexpr std::int64_t kDockerStopTimeoutS = 10;
constexpr std::chrono::minutes kContainerChangeTime{2};

std::vector<ContainerMount> mounts_in(const JsonTree& json) {
  std::vector<ContainerMount> mounts;
  for (const JsonTree& mount : json_field(json, "Mounts")) {
    const std::string type = json_text(mount, "Type");
    if (type != "bind" && type != "volume") continue;
    mounts.push_back({.volume = json_text(mount, "Name"),
                      .source = json_text(mount, "Source"),
                      .destination = json_text(mount, "Destination"),
                      .is_writable = json_field(mount, "RW") != false});
  }
  std::ranges::sort(mounts, {}, &ContainerMount::destination);
  return mounts;
}

std::vector<std::string> networks_in(const JsonTree& json) {
  std::vector<std::string> names;
  for (const auto& [name, unused] :
       json_field(json_field(json, "NetworkSettings"), "Networks").items())
    names.push_back(name);
  return names;
}

ListedContainer listed_container_in(const JsonTree& json) {
  const JsonTree& labels = json_field(json, "Labels");
  const JsonTree& names = json_field(json, "Names");
  const std::string state = json_text(json, "State");
  ListedContainer container{
      .id = json_text(json, "Id"),
      .name = !names.empty() && names[0].is_string() ? names[0].get<std::string>() : "",
      .project = json_text(labels, kProjectLabel),
      .service = json_text(labels, "com.docker.compose.service"),
      .project_directory = json_text(labels, "com.docker.compose.project.working_dir"),
      .definition_files = json_text(labels, "com.docker.compose.project.config_files"),
      .env_files = json_text(labels, "com.docker.compose.project.environment_file"),
      .is_one_off = json_text(labels, "com.docker.compose.oneoff") == "True",
      .is_running = state == "running" || state == "paused" || state == "restarting",
      .image_id = json_text(json, "ImageID"),
      .mounts = mounts_in(json),
      .networks = networks_in(json)};
  container.name.erase(0, container.name.find_first_not_of('/'));
  // An image that Compose has built passes the labels of its project and service on.
  if (container.project_directory.empty()) container.project = container.service = "";
  return container;
}

bool is_exposed_by(const JsonTree& settings) {
  for (const JsonTree& port : json_field(settings, "PortBindings")) {
    for (const JsonTree& binding : port) {
      const std::string host = json_text(binding, "HostIp");
      if (!host.starts_with("127.") && host != "::1") return true;
    }
  }
  return json_text(settings, "NetworkMode") == "host";
}

Container container_in(const ListedContainer& listed, const JsonTree& json) {
  const JsonTree& state = json_field(json, "State");
  const JsonTree& config = json_field(json, "Config");
  const JsonTree& settings = json_field(json, "HostConfig");
  const JsonTree& health = json_field(state, "Health");
  Container container;
  static_cast<ListedContainer&>(container) = listed;
  // Docker 20.10 lists a new container before it has the volumes of its image.
  container.mounts = mounts_in(json);
  container.is_running = json_field(state, "Running") == true;
  container.is_paused = json_field(state, "Paused") == true;
  container.image = json_text(config, "Image");
  container.process = static_cast<pid_t>(json_number(state, "Pid"));
  container.has_started = json_text(state, "Status") != "created";
  container.started_at = json_text(state, "StartedAt");
  container.exit_code = static_cast<int>(json_number(state, "ExitCode"));
  container.health = json_text(health, "Status");
  container.failed_checks = json_number(health, "FailingStreak");
  container.restart_policy = json_text(json_field(settings, "RestartPolicy"), "Name");
  if (container.restart_policy == "no") container.restart_policy.clear();
  container.stop_timeout =
      std::chrono::seconds(json_number(config, "StopTimeout", kDockerStopTimeoutS));
  container.is_exposed = is_exposed_by(settings);
  container.networks = networks_in(json);
  if (const std::string mode = json_text(settings, "NetworkMode"); mode.starts_with("container:"))
    container.network_owner = mode.substr(mode.find(':') + 1);
  container.way_out = way_out_by_settings(settings);
  return container;
}

}  // namespace

// Docker names it by 64 random hexadecimal digits.
bool ContainerMount::is_anonymous() const {
  constexpr std::size_t kRandomNameLength = 64;
  return volume.size() == kRandomNameLength &&
         volume.find_first_not_of("0123456789abcdef") == std::string::npos;
}

bool ListedContainer::uses_volume(const std::string& volume) const {
  return std::ranges::count(mounts, volume, &ContainerMount::volume) != 0;
}

Result<std::vector<ListedContainer>> list_containers() {
  const Result<JsonTree> listed = ask_docker({.path = "/containers/json?all=1"});
  if (!listed) return fail(listed);
  if (!listed->is_array())
    return fail(ErrorCode::precondition_failed, "Docker has sent no list of containers.");
  std::vector<ListedContainer> containers;
  for (const JsonTree& each : *listed) containers.push_back(listed_container_in(each));
  std::ranges::sort(containers, {}, &ListedContainer::name);
  return containers;
}

Result<std::vector<Container>> inspect_containers(
    const Result<std::vector<ListedContainer>>& listed,
    const std::function<bool(const ListedContainer&)>& is_wanted) {
  if (!listed) return fail(listed);
  std::vector<Container> containers;
  for (const ListedContainer& each : *listed) {
    if (is_wanted && !is_wanted(each)) continue;
    const Result<JsonTree> json = ask_docker({.path = "/containers/" + each.id + "/json"});
    if (json) containers.push_back(container_in(each, *json));
    if (!json && json.error().code != ErrorCode::not_found) return fail(json);
  }
  return containers;
}

Result<void> switch_off_restarts(const Container& container) {
  if (container.restart_policy.empty()) return {};
  return tell_docker({.method = "POST",
                      .path = "/containers/" + container.id + "/update",
                      .body = {{"RestartPolicy", {{"Name", "no"}}}}});
}

Result<void> signal_container(const Container& container, const std::string& action) {
  return tell_docker({.method = "POST",
                      .path = "/containers/" + container.id + "/" + action,
                      .time = container.stop_timeout + kContainerChangeTime});
}

Result<void> remove_container(const ListedContainer& container, bool with_anonymous_volumes) {
  return tell_docker(
      {.method = "DELETE",
       .path = "/containers/" + container.id + "?force=1&v=" + (with_anonymous_volumes ? "1" : "0"),
       .time = kContainerChangeTime});
}

Result<void> remove_stopped_container(const ListedContainer& container) {
  return tell_docker(
      {.method = "DELETE", .path = "/containers/" + container.id, .time = kContainerChangeTime});
}

}  // namespace quorate::volume
