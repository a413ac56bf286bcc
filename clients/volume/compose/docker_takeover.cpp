#include "clients/volume/compose/docker_takeover.hpp"

#include <spdlog/spdlog.h>

#include <deque>
#include <future>
#include <ranges>

#include "clients/volume/compose/accepted_outside.hpp"
#include "clients/volume/compose/bound_volumes.hpp"
#include "clients/volume/compose/shared_networks.hpp"

namespace quorate::volume {
namespace {

constexpr std::size_t kMaxRemovalsAtOnce = 8;

// They may still refer to a dead mount.
Result<void> remove_former_containers(const ProjectContext& context) {
  const Result<std::vector<ListedContainer>> containers = context.watch.list();
  if (!containers) return fail(containers);
  std::deque<std::future<Result<void>>> removals;
  Result<void> all;
  const auto await_all_but = [&](std::size_t count) {
    for (; removals.size() > count; removals.pop_front()) {
      if (Result<void> removed = removals.front().get(); !removed) all = std::move(removed);
    }
  };
  for (const ListedContainer& each : *containers) {
    if (!is_defined_in(each, context.host.directory)) continue;
    await_all_but(kMaxRemovalsAtOnce - 1);
    removals.push_back(std::async(std::launch::async, [&context, &each] {
      Result<void> removed = remove_container(each, context.options.discards_anonymous_volumes);
      if (removed) context.watch.forget(each.id);
      return removed;
    }));
  }
  await_all_but(0);
  return all;
}

}  // namespace

Result<void> take_over_docker(ProjectContext& context) {
  if (auto loaded = context.records.load(); !loaded) return loaded;
  const Result<std::vector<DockerVolume>> volumes = DockerVolume::list(context.host.directory);
  if (!volumes) return fail(volumes);
  if (auto removed = remove_former_containers(context); !removed) return removed;
  for (const DockerVolume& each : *volumes) {
    if (each.kind == DockerVolume::Kind::ordinary) context.older_volumes.insert(each.name);
    if (auto cleared = each.is_of_host() ? clear_bound_volume(each) : Result<void>(); !cleared)
      return cleared;
  }
  const VolumeRecord record = context.records.all();
  if (auto created = create_stored_volumes(context.host.directory, record,
                                           names_of_stored_volumes(context.files));
      !created)
    return created;
  for (const auto& [path, project] : record.projects) {
    if (project.is_up()) std::ignore = provide_fixed_networks(project, record);
  }
  for (const auto& [path, project] : record.projects) {
    const auto names = project.bound_volumes | std::views::keys;
    context.watch.include(path, project.name, {names.begin(), names.end()});
    // The project itself tries again, and reports a fault as its own.
    std::ignore = provide_networks(project);
  }
  if (auto kept =
          keep_accepted_outside(context.directory_at(kTopPath), context.options.accepted_outside);
      !kept)
    spdlog::warn("Cannot store --accept-outside in the volume. {}", kept.error().message);
  return {};
}

}  // namespace quorate::volume
