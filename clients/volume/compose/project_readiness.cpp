#include "clients/volume/compose/project_readiness.hpp"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>

#include "clients/volume/compose/container_watch.hpp"
#include "clients/volume/compose/named_volumes.hpp"
#include "clients/volume/compose/project_images.hpp"

namespace quorate::volume {
namespace {

// Registries limit the rate of pulls.
constexpr std::chrono::seconds kFailedPullPause{60};

std::unexpected<Error> machine_lacks(const std::string& what) {
  return fail(ErrorCode::precondition_failed, "This machine lacks " + what);
}

}  // namespace

Result<std::string> describe_foreign_docker() {
  const Result<JsonTree> version = ask_docker({.path = "/version"});
  const Result<JsonTree> info = version ? ask_docker({.path = "/info"}) : version;
  if (!info) return fail(info);
  const auto refusal = [](const std::string& what) {
    return "--compose requires Docker Engine as a system service, but this machine has " + what +
           ". Install Docker Engine from your distribution or from Docker, and run the project "
           "with that.";
  };
  if (std::ranges::any_of(json_field(*version, "Components"), [](const JsonTree& each) {
        return json_text(each, "Name").starts_with("Podman");
      }))
    return refusal("Podman, whose containers cannot all be stopped when the lease ends");
  if (std::ranges::any_of(json_field(*info, "SecurityOptions"),
                          [](const JsonTree& each) { return each == "name=rootless"; }))
    return refusal("rootless Docker, which does not see the volume's mount");
  if (json_text(*info, "DockerRootDir").starts_with("/var/snap/") ||
      json_text(*info, "OperatingSystem").starts_with("Ubuntu Core"))
    return refusal("Snap's Docker, which does not see the volume's mount");
  if (json_text(*info, "OperatingSystem") == "Docker Desktop")
    return refusal("Docker Desktop, whose containers run in a virtual machine");
  return std::string();
}

Result<void> check_docker_and_compose() {
  if (const Result<std::string> foreign = describe_foreign_docker(); foreign && !foreign->empty())
    return fail(ErrorCode::precondition_failed, *foreign);
  if (auto recent = check_compose_version(); !recent) return recent;
  const Result<JsonTree> info = ask_docker({.path = "/info"});
  if (!info) return fail(info);
  const std::string driver = json_text(*info, "CgroupDriver");
  if (json_text(*info, "CgroupVersion") == "2" && (driver == "systemd" || driver == "cgroupfs"))
    return {};
  return fail(
      ErrorCode::precondition_failed,
      "--compose requires a Docker that uses cgroup v2, with the driver systemd or cgroupfs.");
}

Result<void> check_project_name(const std::string& name, const std::filesystem::path& directory) {
  const Result<std::vector<ListedContainer>> containers = list_containers();
  if (!containers) return fail(containers);
  for (const ListedContainer& each : *containers) {
    if (name.empty() || each.project != name || is_defined_in(each, directory)) continue;
    return fail(ErrorCode::precondition_failed, "This machine has another project named " + name +
                                                    ", in " + each.project_directory.string() +
                                                    ".");
  }
  return {};
}

Result<void> check_outside_path(const std::string& path) {
  if (::access(path.c_str(), F_OK) == 0) return {};
  return machine_lacks(path + ", which the project mounts and which is not replicated.");
}

Result<void> ProjectReadiness::check(const ProjectRecord& record) {
  if (!has_checked_docker_) {
    if (auto usable = check_docker_and_compose(); !usable) return usable;
    has_checked_docker_ = true;
  }
  if (const std::optional<Result<void>> pulled = pull_.take_result()) {
    pull_problem_ = *pulled ? "" : pulled->error().message;
    if (!*pulled) pull_due_ = SteadyTime::clock::now() + kFailedPullPause;
  }
  for (const auto& [name, service] : record.services) {
    if (auto present = check_image(service); !present) return present;
  }
  for (const auto& [name, service] : record.services) {
    if (auto present = check_volumes(service); !present) return present;
  }
  return check_project_name(record.name, directory_);
}

Result<void> ProjectReadiness::check_volumes(const ServiceRecord& service) const {
  for (const std::string& path : service.outside_paths) {
    if (auto present = check_outside_path(path); !present) return present;
  }
  for (const auto* const names : {&service.volumes, &service.external_volumes}) {
    for (const std::string& name : *names) {
      const Result<DockerVolume> volume = DockerVolume::find(name, directory_);
      if (!volume) return fail(volume);
      const bool is_missing = volume->kind == DockerVolume::Kind::missing;
      if (names == &service.external_volumes) {
        if (is_missing) return machine_lacks("the external Docker volume " + name + ".");
      } else if (!is_missing && volume->kind != DockerVolume::Kind::replicated) {
        return volume_in_the_way(name);
      }
    }
  }
  return {};
}

Result<void> ProjectReadiness::check_image(const ServiceRecord& service) {
  if (service.is_built) return {};
  const Result<JsonTree> image =
      inspect_image(service.digest.empty() ? service.image : service.digest);
  if (image) return {};
  if (image.error().code != ErrorCode::not_found) return fail(image);
  if (service.digest.empty())
    return machine_lacks("the image " + service.image + ", which is from no registry.");
  if (service.digest != pulled_) {
    pull_problem_.clear();
    pull_due_ = {};
  }
  if (!pull_.is_running() && SteadyTime::clock::now() >= pull_due_) {
    spdlog::info("Pulling {}", service.digest);
    pulled_ = service.digest;
    pull_.start([digest = pulled_](const BackgroundJob::IsUnwanted& is_unwanted) {
      return ProjectDirectory("/", is_unwanted).pull(digest);
    });
  }
  return machine_lacks("the owner's image " + service.image + ". " +
                       (pull_problem_.empty() ? "It is being pulled." : pull_problem_));
}

}  // namespace quorate::volume
