#include "clients/volume/compose/project_rehearsal.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <tuple>

#include "clients/volume/compose/definition_watch.hpp"
#include "clients/volume/compose/project_setup.hpp"
#include "clients/volume/kernel/copy_view.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::minutes kPassedRehearsalPause{4};
constexpr std::chrono::seconds kFailedRehearsalPause{10};
constexpr std::chrono::minutes kMaxRehearsalTime{1};
constexpr int kRehearsalNiceness = 10;

Result<MachineNeeds> rehearse_project(const ProjectDirectory& directory,
                                      const ProjectRecord& record) {
  const Result<ProjectDefinition> definition = directory.load_definition();
  if (!definition) return fail(definition);
  const std::vector<std::string> services = services_with({Wish::up}, *definition, record);
  std::vector<std::string> words{"--dry-run",  "up",     "--no-start", "--no-deps",
                                 "--no-build", "--pull", "never",      "--"};
  words.insert(words.end(), services.begin(), services.end());
  if (auto tried = services.empty() ? Result<void>() : directory.compose(words); !tried)
    return fail(tried);
  return MachineNeeds::of(*definition, services);
}

bool has_recorded_files(CopyReader& files, const std::string& path, const ProjectRecord& record) {
  return record.stamp.empty() || record.stamp == stamp_of_definition(files, path);
}

// Another owner records other ids for the same images.
bool need_same_rehearsal(const ProjectRecord& one, const ProjectRecord& other) {
  const auto essence = [](const auto& each) { return std::tie(each.first, each.second.wish); };
  return one.stamp == other.stamp && one.networks == other.networks &&
         std::ranges::equal(one.services, other.services, {}, essence, essence);
}

}  // namespace

bool ProjectRehearsal::take_news() {
  const std::optional<Result<void>> shown = job_.take_result();
  if (!shown) return false;
  for (auto& [path, attempt] : running_) {
    if (!*shown) attempt.result = fail(*shown);
    const bool has_passed = attempt.result && *attempt.result;
    attempt.due =
        SteadyTime::clock::now() + (has_passed ? kPassedRehearsalPause : kFailedRehearsalPause);
    // No host can do better with a mistake in the files, and the owner reports it.
    if (!attempt.result) attempt.result = ended_[path].result.value_or(MachineNeeds());
    ended_[path] = std::move(attempt);
  }
  running_.clear();
  return true;
}

void ProjectRehearsal::expire() {
  is_expired_ = true;
}

void ProjectRehearsal::advance(const std::map<std::string, ProjectRecord>& projects,
                               CopyReader& files) {
  if (job_.is_running()) return;
  std::erase_if(ended_, [&](const auto& each) { return !projects.contains(each.first); });
  for (const auto& [path, record] : projects) {
    const auto last = ended_.find(path);
    if (is_expired_ || last == ended_.end() || !need_same_rehearsal(last->second.record, record) ||
        SteadyTime::clock::now() >= last->second.due)
      running_[path] = {.record = record};
  }
  is_expired_ = false;
  if (running_.empty()) return;
  job_.start([this, &files](const BackgroundJob::IsUnwanted& is_unwanted) {
    return with_view_of_copy(files, top_, [&] {
      // It holds for this thread and its programs. The machine's node comes first.
      ::setpriority(PRIO_PROCESS, 0, kRehearsalNiceness);
      for (auto& [path, attempt] : running_) {
        if (is_unwanted() || !has_recorded_files(files, path, attempt.record)) continue;
        const SteadyTime deadline = SteadyTime::clock::now() + kMaxRehearsalTime;
        const ProjectDirectory directory = ProjectDirectory(top_).at(path).unless(
            [&] { return is_unwanted() || SteadyTime::clock::now() >= deadline; });
        Result<MachineNeeds> result = rehearse_project(directory, attempt.record);
        if (has_recorded_files(files, path, attempt.record)) attempt.result = std::move(result);
      }
    });
  });
}

Result<MachineNeeds> ProjectRehearsal::result(const std::string& path,
                                              const ProjectRecord& record) const {
  const auto last = ended_.find(path);
  if (last == ended_.end() || !need_same_rehearsal(last->second.record, record))
    return fail(ErrorCode::precondition_failed, kUnrehearsed);
  return last->second.result.value_or(MachineNeeds());
}

}  // namespace quorate::volume
