#include "clients/volume/compose/definition_watch.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace quorate::volume {
namespace {

constexpr std::chrono::seconds kDefinitionLookPause{2};

}  // namespace

std::optional<ProjectDefinition> DefinitionWatch::take_change() {
  if (const std::optional<Result<void>> looked = job_.take_result()) {
    const std::string problem = *looked ? "" : "A takeover would fail: " + looked->error().message;
    if (std::exchange(problem_, problem) != problem && !*looked) spdlog::warn("{}", problem);
  }
  if (job_.is_running()) return std::nullopt;
  std::optional<ProjectDefinition> changed = std::exchange(changed_, std::nullopt);
  if (const SteadyTime now = SteadyTime::clock::now(); now >= due_) {
    due_ = now + kDefinitionLookPause;
    job_.start([this](const BackgroundJob::IsUnwanted& is_unwanted) {
      return look(ProjectDirectory(directory_, is_unwanted));
    });
  }
  return changed;
}

// An invalid one is loaded again each time, since the fault may be in a file that it includes.
Result<void> DefinitionWatch::look(const ProjectDirectory& directory) {
  const std::string stamp = directory.stamp_of_definition();
  if (std::exchange(stamp_, stamp) == stamp && !stamp.empty()) return {};
  Result<ProjectDefinition> definition = directory.load_definition();
  if (!definition) {
    stamp_.clear();
    return fail(definition);
  }
  changed_ = std::move(*definition);
  return {};
}

}  // namespace quorate::volume
