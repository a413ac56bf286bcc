#include "clients/volume/compose/container_admission.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "clients/volume/compose/named_volumes.hpp"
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

Result<std::vector<Container>> ContainerAdmission::survey(
    const std::vector<ListedContainer>& listed, const AdmissionTerms& terms,
    ProjectRecord& record) {
  Result<std::vector<Container>> containers = inspect_containers(listed);
  if (!containers) return containers;
  for (const ListedContainer& each : listed) {
    if (std::ranges::count(*containers, each.id, &Container::id) == 0)
      context_.watch.forget(each.id);
  }
  objection_.clear();
  stranger_.clear();
  doubt_.clear();
  refuse_unfenced(*containers);
  ContainerIds admitted;
  for (const Container& each : *containers) {
    const bool is_own = !record.name.empty() && each.project == record.name;
    Result<void> checked;
    if (!admitted_.contains(each.id))
      checked = is_own ? admit(each, terms, record) : tolerate(each, record);
    if (checked) {
      // Until it has started, Docker may still be adding mounts.
      if (is_own && each.has_started) admitted.insert(each.id);
    } else if (checked.error().code == ErrorCode::node_unavailable) {
      return fail(checked);
    } else {
      kill_containers({each.id});
      if (is_own) objection_ = checked.error().message;
      if (!is_own && each.is_service()) killed_strangers_.insert(each.id);
      if (each.is_running)
        spdlog::warn("Killed the container {}. {}", each.name, checked.error().message);
    }
  }
  std::erase_if(killed_strangers_, [&](const std::string& id) {
    const auto killed = std::ranges::find(*containers, id, &Container::id);
    if (killed == containers->end() || killed->project == record.name) return true;
    stranger_ =
        "The container " + killed->name +
        " has been killed, since its volumes are not replicated. Remove it, and give the project " +
        killed->project + " a directory of its own.";
    return false;
  });
  take_over_restarts(*containers);
  admitted_ = std::move(admitted);
  return containers;
}

void ContainerAdmission::take_over_restarts(std::vector<Container>& containers) {
  std::map<std::string, std::string> policies;
  for (Container& each : containers) {
    // One that is being removed refuses, and the next survey tries again.
    [[maybe_unused]] const Result<void> switched = switch_off_restarts(each);
    if (each.restart_policy.empty()) each.restart_policy = policies_[each.id];
    policies[each.id] = each.restart_policy;
  }
  policies_ = std::move(policies);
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

Result<void> ContainerAdmission::admit(const Container& container, const AdmissionTerms& terms,
                                       ProjectRecord& record) {
  ServiceRecord one_off;
  ServiceRecord& entry =
      container.is_service()
          ? record.services.try_emplace(container.service, ServiceRecord{.wish = Wish::stopped})
                .first->second
          : one_off;
  // Even if it is refused, since the host may cure that.
  if (!policies_.contains(container.id) && (terms.is_user_starting || container.has_started))
    entry.wish = Wish::up;
  if (context_.host.sync == SyncMode::response && container.is_exposed) {
    return fail(ErrorCode::precondition_failed,
                "Clients could reach the service " + container.service +
                    " past the relay. With --sync response, publish ports only on 127.0.0.1, and "
                    "do not use the host's network.");
  }
  ServiceRecord service{.wish = entry.wish};
  if (auto admitted = admit_mounts(container, terms.definition, service); !admitted)
    return admitted;
  if (auto safe = hazards_.admit(container, terms.is_takeover); !safe) return safe;
  if (!container.is_service()) return {};
  Result<ImageRecord> image = record_image(terms.definition, container.service, container.image,
                                           container.image_id, entry.image);
  if (!image && image.error().code != ErrorCode::not_found) return fail(image);
  // Docker's containerd store forgets an image that is replaced, although a container has it.
  service.image = image.value_or(entry.image);
  entry = std::move(service);
  return {};
}

// The user has started it under another project's name, or not with Compose.
Result<void> ContainerAdmission::tolerate(const Container& container, const ProjectRecord& record) {
  if (!container.is_running || record.name.empty()) return {};
  for (const ContainerMount& mount : container.mounts) {
    if (mount.volume.empty()) continue;
    if (mount.is_anonymous()) {
      if (context_.options.discards_anonymous_volumes || container.is_one_off) continue;
      return refuse_anonymous_volume(container.service, mount.destination);
    }
    const Result<DockerVolume> volume = DockerVolume::find(mount.volume, context_.host.directory);
    if (!volume) return fail(volume);
    if (volume->kind == DockerVolume::Kind::ordinary && volume->project == container.project)
      return refuse_ordinary_volume(container, mount);
  }
  if (container.is_service()) {
    stranger_ = "A takeover would not start the container " + container.name +
                ", since the directory's project is named " + record.name +
                ". Put `COMPOSE_PROJECT_NAME=" + container.project +
                "` into .env, or remove the container.";
  }
  return {};
}

Result<void> ContainerAdmission::admit_mounts(const Container& container,
                                              const ProjectDefinition& definition,
                                              ServiceRecord& service) {
  const std::filesystem::path& top = context_.host.directory;
  for (const ContainerMount& mount : container.mounts) {
    if (mount.is_anonymous()) {
      if (context_.options.discards_anonymous_volumes || container.is_one_off) continue;
      return refuse_anonymous_volume(container.service, mount.destination);
    }
    if (mount.volume.empty()) {
      record_bind(mount.source, top, service);
      continue;
    }
    const Result<DockerVolume> volume = DockerVolume::find(mount.volume, top);
    if (!volume) return fail(volume);
    const bool is_own =
        volume->project == container.project || definition.volumes.contains(mount.volume);
    if (volume->kind == DockerVolume::Kind::ordinary && is_own) {
      if (definition.volumes.contains(mount.volume) || !container.is_service())
        return refuse_ordinary_volume(container, mount);
      doubt_ = "The Docker volume " + mount.volume + " of the service " + container.service +
               " is not replicated, since a host passes Compose no -f and no --env-file. Name the "
               "files in a line `COMPOSE_FILE=A:B` in .env, and put the variables there.";
      return fail(ErrorCode::precondition_failed, doubt_);
    }
    if (volume->kind == DockerVolume::Kind::replicated) {
      service.volumes.insert(mount.volume);
      if (!volume->bound_path.empty()) record_bind(volume->bound_path, top, service);
    } else {
      (is_own ? service.driver_volumes : service.external_volumes).insert(mount.volume);
    }
  }
  return {};
}

void record_bind(const std::string& source, const std::filesystem::path& top,
                 ServiceRecord& service) {
  const std::optional<std::filesystem::path> inside = path_within(source, top);
  if (inside && !is_on_mount_below(top / *inside, top)) {
    service.inside_paths.insert(*inside);
  } else {
    service.outside_paths.insert(source);
  }
}

}  // namespace quorate::volume
