#include "clients/volume/compose/import_record.hpp"

#include <unistd.h>

#include <algorithm>

#include "clients/volume/compose/container_admission.hpp"
#include "clients/volume/compose/project_images.hpp"
#include "clients/volume/compose/shared_networks.hpp"

namespace quorate::volume {
namespace {

bool has_running_service(const ImportedProject& project) {
  return std::ranges::any_of(project.containers, [](const Container& each) {
    return each.is_service() && each.is_running;
  });
}

Wish wish_in_running_project(const ImportedProject& project, const std::string& service) {
  Wish wish = Wish::removed;
  for (const Container& each : project.containers) {
    if (!each.is_service() || each.service != service) continue;
    const bool has_finished = each.has_started && each.exit_code == 0 &&
                              (each.restart_policy.empty() || each.restart_policy == "on-failure");
    wish = std::min(wish, each.is_running || has_finished ? Wish::up : Wish::stopped);
  }
  return wish;
}

Result<ServiceRecord> record_service_at_rest(const ImportedProject& project,
                                             const std::string& name, const ServiceRecord& former) {
  const ProjectDefinition& definition = project.definition;
  const ServiceDefinition& service = definition.services.at(name);
  const auto container = std::ranges::find_if(project.containers, [&](const Container& each) {
    return each.service == name && each.is_service() && each.image == service.image;
  });
  const bool has_container = container != project.containers.end();
  Result<ImageRecord> image = former.image;
  if (service.image.empty()) {
    image = ImageRecord{.name = definition.name + "-" + name, .is_built = true};
  } else if (has_container || former.image.name != service.image) {
    image = record_image(definition, name, service.image,
                         has_container ? container->image_id : service.image, {});
  }
  if (!image && image.error().code != ErrorCode::not_found) return fail(image);
  ServiceRecord record{.image = image.value_or(ImageRecord())};
  for (const ContainerMount& mount : service.mounts) {
    if (definition.volumes.contains(mount.volume)) record.volumes.insert(mount.volume);
    if (mount.volume.empty() && ::access(mount.source.c_str(), F_OK) == 0)
      record_bind(mount.source, project.directory.top(), record);
  }
  return record;
}

}  // namespace

Result<VolumeRecord> record_for_import(const std::vector<ImportedProject>& projects,
                                       const VolumeRecord& former) {
  // Then the user has stopped them for the import.
  const bool is_all_stopped =
      former.projects.empty() && std::ranges::none_of(projects, has_running_service);
  VolumeRecord all = former;
  all.processor = processor_of_machine();
  for (const ImportedProject& project : projects) {
    const std::string path = project.directory.relative();
    ProjectRecord known = all.projects[path];
    ProjectRecord record{.name = project.definition.name,
                         .networks = known.networks,
                         .fixed_networks = known.fixed_networks};
    for (const auto& [name, service] : project.definition.services) {
      const bool is_known = known.services.contains(name);
      Result<ServiceRecord> entry = record_service_at_rest(project, name, known.services[name]);
      if (!entry) return fail(entry);
      entry->wish = wish_in_running_project(project, name);
      if (!has_running_service(project)) {
        entry->wish = std::max(entry->wish, Wish::stopped);
        if (is_all_stopped && !project.containers.empty()) entry->wish = Wish::up;
      }
      // The interruption may have come between two services.
      if (is_known && (known.services[name].wish == Wish::up || !has_running_service(project)))
        entry->wish = known.services[name].wish;
      record.services[name] = std::move(*entry);
    }
    record_networks(project.definition, record);
    record_other_images(project.definition, record);
    confirm_digests(project.directory, project.definition, record, false);
    all.projects[path] = std::move(record);
  }
  std::erase_if(all.projects, [&](const auto& each) {
    return std::ranges::none_of(
        projects, [&](const auto& project) { return project.directory.relative() == each.first; });
  });
  return all;
}

}  // namespace quorate::volume
