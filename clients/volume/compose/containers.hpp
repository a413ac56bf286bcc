// What Docker says about containers, and the few changes that a host makes to them.
//
// Threads: any. Calls block. Errors: those of docker_api.hpp.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "clients/volume/compose/docker_api.hpp"

namespace quorate::volume {

inline constexpr const char* kProjectLabel = "com.docker.compose.project";

struct ContainerMount {
  // Empty for a bind.
  std::string volume;
  std::string source;
  std::string destination;
  bool is_writable = true;

  bool is_anonymous() const;
};

// As the list of all containers has it. Docker gives that also while one of them is busy.
struct ListedContainer {
  std::string id;
  std::string name;
  // These three are empty unless Compose has created it.
  std::string project;
  std::string service;
  std::filesystem::path project_directory;
  // The paths that Compose has read, and those of its --env-file, with commas between them.
  std::string definition_files;
  std::string env_files;
  // Of `docker compose run`.
  bool is_one_off = false;
  // Also if it is paused, or about to be restarted.
  bool is_running = false;
  std::string image_id;
  std::vector<ContainerMount> mounts;
  std::vector<std::string> networks;

  bool is_service() const { return !service.empty() && !is_one_off; }
  bool uses_volume(const std::string& volume) const;
};

struct Container : ListedContainer {
  // As its definition names it.
  std::string image;
  pid_t process = 0;
  bool has_started = false;
  // By a user. It counts as running.
  bool is_paused = false;
  std::string started_at;
  int exit_code = 0;
  // "starting", "healthy", "unhealthy", or else it has no check.
  std::string health;
  std::int64_t failed_checks = 0;
  std::string restart_policy;
  std::chrono::seconds stop_timeout{0};
  // Other machines can reach it.
  bool is_exposed = false;
  // The id of the container whose network it shares, if any.
  std::string network_owner;
  // See way_out_by_settings().
  std::string way_out;
};

Result<std::vector<ListedContainer>> list_containers();
// Omits those that are gone or not wanted. Passes on the error of the list.
Result<std::vector<Container>> inspect_containers(
    const Result<std::vector<ListedContainer>>& listed,
    const std::function<bool(const ListedContainer&)>& is_wanted = nullptr);

// Does nothing if it has no policy.
Result<void> switch_off_restarts(const Container& container);
// `action` is stop or restart. Both give it its stop timeout.
Result<void> signal_container(const Container& container, const std::string& action);
// Kills it first. Its named volumes stay.
Result<void> remove_container(const ListedContainer& container, bool with_anonymous_volumes);
// Fails if it runs. All its volumes stay.
Result<void> remove_stopped_container(const ListedContainer& container);

}  // namespace quorate::volume
