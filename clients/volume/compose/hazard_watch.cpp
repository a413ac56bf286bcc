#include "clients/volume/compose/hazard_watch.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace quorate::volume {
namespace {

// An empty file may become a database at any time, but mostly does soon after a start. So the pause
// is a share of the time since then.
constexpr std::chrono::seconds kShortestHazardPause{5};
constexpr std::chrono::seconds kLongestHazardPause{300};
constexpr int kHazardPauseShare = 3;
// The user is curing it, and waits for the result.
constexpr std::chrono::seconds kCureSearchPause{3};

}  // namespace

void HazardWatch::expect(const ProjectDefinition& definition) {
  definition_ = definition;
  due_ = {};
}

Result<void> HazardWatch::admit(const Container& container, bool is_takeover) {
  if (!container.is_service() || passed_.contains(container.id)) return {};
  const Result<std::vector<Hazard>> hazards = hazards_of({container}, definition_);
  if (!hazards && hazards.error().code == ErrorCode::node_unavailable) return fail(hazards);
  // If a path does not respond, a later search reports what this one has missed.
  for (const Hazard& each : hazards.value_or(std::vector<Hazard>())) {
    if (is_takeover) tolerated_.insert(each.key);
    if (!tolerated_.contains(each.key)) return fail(ErrorCode::precondition_failed, each.message);
    if (problem_.empty()) spdlog::warn("{}", problem_ = each.message);
  }
  passed_.insert(container.id);
  admitted_at_ = SteadyTime::clock::now();
  due_ = {};
  return {};
}

void HazardWatch::look(const std::vector<Container>& containers) {
  if (const std::optional<Result<void>> searched = job_.take_result(); searched && *searched) {
    std::vector<Hazard>& all = findings_.of_containers;
    for (const Hazard& each : all) tolerated_.insert(each.key);
    all.insert(all.end(), findings_.of_project.begin(), findings_.of_project.end());
    const std::string problem = all.empty() ? "" : all.front().message;
    if (std::exchange(problem_, problem) != problem && !all.empty()) spdlog::warn("{}", problem);
  }
  const SteadyTime now = SteadyTime::clock::now();
  if (!problem_.empty()) due_ = std::min(due_, now + kCureSearchPause);
  if (job_.is_running() || now < due_) return;
  due_ = now + std::clamp<SteadyTime::duration>((now - admitted_at_) / kHazardPauseShare,
                                                kShortestHazardPause, kLongestHazardPause);
  std::erase_if(passed_, [&](const std::string& id) {
    return std::ranges::count(containers, id, &Container::id) == 0;
  });
  // What it finds is tolerated from then on, so it must not see a refused one.
  std::vector<Container> passed = containers;
  std::erase_if(passed, [this](const Container& each) { return !passed_.contains(each.id); });
  job_.start([this, passed, definition = definition_](const BackgroundJob::IsUnwanted&) {
    return search(passed, definition);
  });
}

Result<std::vector<Hazard>> HazardWatch::hazards_of(const std::vector<Container>& containers,
                                                    const ProjectDefinition& definition) const {
  std::vector<WritableMount> mounts;
  std::vector<Hazard> of_networks;
  for (const Container& each : containers) {
    if (!each.is_service() || each.project != definition.name) continue;
    const Result<std::vector<WritableMount>> own =
        writable_mounts_of(each, definition, host_.directory);
    if (!own) return fail(own);
    mounts.insert(mounts.end(), own->begin(), own->end());
    if (host_.sync != SyncMode::response) continue;
    const Result<std::optional<Hazard>> open = hazard_of_networks(each);
    if (!open) return fail(open);
    if (const std::optional<Hazard>& hazard = *open) of_networks.push_back(*hazard);
  }
  Result<std::vector<Hazard>> hazards = hazards_of_mounts(mounts, directory_, options_);
  if (hazards) hazards->insert(hazards->end(), of_networks.begin(), of_networks.end());
  return hazards;
}

Result<void> HazardWatch::search(const std::vector<Container>& containers,
                                 const ProjectDefinition& definition) {
  Result<std::vector<Hazard>> running = hazards_of(containers, definition);
  if (!running) return fail(running);
  const Result<std::vector<WritableMount>> mounts = writable_mounts_of(definition, host_.directory);
  Result<std::vector<Hazard>> defined =
      mounts ? hazards_of_mounts(*mounts, directory_, options_) : fail(mounts);
  if (!defined) return fail(defined);
  findings_ = {.of_containers = std::move(*running), .of_project = std::move(*defined)};
  return {};
}

}  // namespace quorate::volume
