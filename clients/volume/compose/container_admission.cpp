#include "clients/volume/compose/container_admission.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "clients/volume/compose/project_images.hpp"
#include "clients/volume/host/path_checks.hpp"

namespace quorate::volume {
namespace {

std::unexpected<Error> refuse_ordinary_volume(const Container& container,
                                              const ContainerMount& mount) {
  return fail(ErrorCode::precondition_failed, "The Docker volume " + mount.volume +
                                                  " of the service " + container.service +
                                                  " is not replicated yet.");
}

}  // namespace

void ContainerAdmission::adopt(const CreatedProject& project, bool is_takeover) {
  is_takeover_ = is_takeover;
  project_ = project.definition.name;
  record_ = project.record;
  admitted_.clear();
  expect(project.definition);
}

void ContainerAdmission::expect(const ProjectDefinition& definition) {
  if (definition.name != project_) return;
  volumes_ = definition.volumes;
  services_ = definition.services;
  hazards_.expect(definition);
  const auto names = volumes_ | std::views::keys;
  watch_.include(project_, {names.begin(), names.end()});
}

// The steps that may wait for the cluster come last.
Result<std::vector<Container>> ContainerAdmission::survey() {
  Result<std::vector<Container>> containers = inspect_containers(watch_.list());
  if (!containers) return containers;
  objection_.clear();
  refuse_unfenced(*containers);
  ProjectRecord record = record_;
  ContainerIds admitted;
  for (const Container& each : *containers) {
    const bool is_adopted = !project_.empty() && each.project == project_;
    Result<void> checked;
    if (!admitted_.contains(each.id)) checked = is_adopted ? admit(each, record) : tolerate(each);
    if (checked) {
      // Until it has started, Docker may still be adding mounts.
      if (is_adopted && each.has_started) admitted.insert(each.id);
    } else if (checked.error().code == ErrorCode::node_unavailable) {
      return fail(checked);
    } else {
      kill_containers({each.id});
      objection_ = checked.error().message;
    }
  }
  is_takeover_ = false;
  std::map<std::string, std::string> policies;
  for (Container& each : *containers) {
    // One that is being removed refuses, and the next survey tries again.
    [[maybe_unused]] const Result<void> switched = switch_off_restarts(each);
    if (each.restart_policy.empty()) each.restart_policy = policies_[each.id];
    policies[each.id] = each.restart_policy;
  }
  policies_ = std::move(policies);
  if (project_.empty()) return containers;
  if (auto replaced = create_missing_volumes(); !replaced) return fail(replaced);
  std::erase_if(record.services, [&](const auto& each) {
    return !services_.contains(each.first) &&
           std::ranges::count(*containers, each.first, &Container::service) == 0;
  });
  if (auto stored = store(std::move(record)); !stored) return fail(stored);
  admitted_ = std::move(admitted);
  return containers;
}

// A cgroup that is there after the search must have been there during it.
void ContainerAdmission::refuse_unfenced(const std::vector<Container>& containers) {
  ContainerIds running;
  for (const Container& each : containers) {
    if (each.process > 0) running.insert(each.id);
  }
  const auto cgroups = find_cgroups(running);
  for (const Container& each : containers) {
    if (each.process <= 0 || cgroups.contains(each.id) || !is_in_cgroup(each.process)) continue;
    objection_ =
        "The cgroup of the container " + each.name + " cannot be found, so it may not run.";
    [[maybe_unused]] const Result<void> killed =
        tell_docker({.method = "POST", .path = "/containers/" + each.id + "/kill"});
  }
}

Result<void> ContainerAdmission::admit(const Container& container, ProjectRecord& record) {
  if (host_.sync == SyncMode::response && container.is_exposed) {
    return fail(ErrorCode::precondition_failed,
                "Clients could reach the service " + container.service +
                    " past the relay. With --sync response, publish ports only on 127.0.0.1, and "
                    "do not use the host's network.");
  }
  // Compose names an image so if the definition does not.
  const bool may_be_built =
      (services_.contains(container.service) && services_.at(container.service).has_build) ||
      container.image == project_ + "-" + container.service;
  Result<ServiceRecord> service =
      record_image(project_, container.image, container.image_id, may_be_built);
  if (!service) return fail(service);
  if (auto admitted = admit_mounts(container, *service); !admitted) return admitted;
  if (auto safe = hazards_.admit(container, is_takeover_); !safe) return safe;
  if (!container.is_service()) return {};
  ServiceRecord& entry = record.services[container.service];
  // It was started by its digest, in place of the definition's tag.
  if (container.image == entry.digest) service->image = entry.image;
  entry = std::move(*service);
  return {};
}

// The user has started it before the host could, or under another project's name.
Result<void> ContainerAdmission::tolerate(const Container& container) const {
  if (!container.is_running || !is_defined_in(container, host_.directory)) return {};
  for (const ContainerMount& mount : container.mounts) {
    if (mount.volume.empty()) continue;
    if (mount.is_anonymous()) {
      if (options_.discards_anonymous_volumes || container.is_one_off) continue;
      return refuse_anonymous_volume(container.service, mount.destination);
    }
    const Result<DockerVolume> volume = DockerVolume::find(mount.volume, host_.directory);
    if (!volume) return fail(volume);
    if (volume->kind == DockerVolume::Kind::ordinary && volume->project == container.project)
      return refuse_ordinary_volume(container, mount);
  }
  return {};
}

Result<void> ContainerAdmission::admit_mounts(const Container& container,
                                              ServiceRecord& service) const {
  for (const ContainerMount& mount : container.mounts) {
    if (mount.volume.empty()) {
      if (!leads_into(mount.source, host_.directory)) service.outside_paths.insert(mount.source);
      continue;
    }
    if (mount.is_anonymous()) {
      if (options_.discards_anonymous_volumes || container.is_one_off) continue;
      return refuse_anonymous_volume(container.service, mount.destination);
    }
    const Result<DockerVolume> volume = DockerVolume::find(mount.volume, host_.directory);
    if (!volume) return fail(volume);
    const bool is_own = volume->project == project_ || volumes_.contains(mount.volume);
    if (volume->kind == DockerVolume::Kind::ordinary && is_own)
      return refuse_ordinary_volume(container, mount);
    if (volume->kind == DockerVolume::Kind::replicated) {
      service.volumes.insert(mount.volume);
    } else {
      (is_own ? service.driver_volumes : service.external_volumes).insert(mount.volume);
    }
  }
  return {};
}

// After an edit, or `docker compose down -v`, the next `up` would create ordinary ones.
Result<void> ContainerAdmission::create_missing_volumes() const {
  for (const auto& [name, key] : volumes_) {
    const Result<DockerVolume> volume = DockerVolume::find(name, host_.directory);
    if (!volume) return fail(volume);
    if (volume->kind != DockerVolume::Kind::missing) continue;
    if (auto created = create_bound_volume(directory_, project_, name, key); !created)
      return created;
    spdlog::info("Created the Docker volume {}, with the files in {}/{}.", name, kVolumesDirectory,
                 key);
  }
  return {};
}

Result<void> ContainerAdmission::store(ProjectRecord record) {
  record.name = project_;
  if (record != record_) {
    if (auto written = directory_.replace_file(kProjectRecordName, record.text()); !written)
      return written;
    record_ = std::move(record);
  }
  if (const std::string list = record_.unreplicated();
      std::exchange(unreplicated_, list) != list && !list.empty())
    spdlog::warn("Not replicated, so each host has its own: {}.", list);
  return {};
}

}  // namespace quorate::volume
