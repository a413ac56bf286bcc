#include "clients/volume/compose/restore_plan.hpp"

#include <algorithm>
#include <ranges>

#include "clients/volume/compose/named_volumes.hpp"
#include "clients/volume/copy/path_kinds.hpp"

namespace quorate::volume {
namespace {

// A directory itself stays, since the user's shell may be in it.
constexpr const char* kExchangeFiles = R"sh(set -e
past=$1 aside=$2 && shift 2
exists() { [ -e "$1" ] || [ -L "$1" ]; }
is_directory() { [ -d "$1" ] && [ ! -L "$1" ]; }
move() {
  if is_directory "$1" && is_directory "$3"; then
    mkdir -p "$2" && chown --reference="$1" "$2" && chmod --reference="$1" "$2"
    find "$1" -mindepth 1 -maxdepth 1 -exec mv -t "$2" {} +
  elif exists "$1"; then
    mkdir -p "$(dirname "$2")" && mv -T "$1" "$2"
  fi
}
if [ ! -e "$past.cleared" ]; then
  mkdir -p -m 700 "$(dirname "$aside")"
  for path; do move "./$path" "$aside/$path" "$past/$path"; done
  : >"$past.cleared"
fi
for path; do move "$past/$path" "./$path" "./$path"; done
sync .)sh";

// A manager's mount of the whole volume does not count.
std::set<std::string> paths_of_project(const std::string& path, const VolumeRecord& volume) {
  std::set<std::string> paths;
  const auto project = volume.projects.find(path);
  if (project == volume.projects.end()) return paths;
  paths.insert(path);
  for (const auto& [name, service] : project->second.services)
    paths.insert(service.inside_paths.begin(), service.inside_paths.end());
  // One that was down at its import has had no container here.
  for (const auto& [name, key] : project->second.bound_volumes) {
    if (path != kTopPath && is_name_of_docker_volume(name))
      paths.insert(std::string(kVolumesByName) + "/" + name);
  }
  paths.erase(kTopPath);
  return paths;
}

}  // namespace

Result<RestorePlan> RestorePlan::make(const std::set<std::string>& projects,
                                      const VolumeRecord& past, const VolumeRecord& present) {
  const auto refuse = [](const std::string& why) {
    return fail(ErrorCode::precondition_failed, why);
  };
  RestorePlan plan;
  std::set<std::string> all;
  for (const std::string& path : projects) {
    if (path == kTopPath) return refuse("To restore the project at the top, omit the path.");
    // One that was elsewhere at that time goes away.
    const bool goes =
        present.projects.contains(path) && std::ranges::any_of(projects, [&](const auto& other) {
          return past.projects.contains(other);
        });
    if (!past.projects.contains(path) && !goes) {
      std::string known;
      for (const auto& [other, record] : past.projects)
        known += (known.empty() ? "" : ", ") + other;
      return refuse("At that time, the volume had no project in " + path +
                    ". Its projects were: " + (known.empty() ? "none" : known) + ".");
    }
    plan.past.projects[path] =
        past.projects.contains(path) ? past.projects.at(path) : ProjectRecord();
    all.merge(paths_of_project(path, past));
    all.merge(paths_of_project(path, present));
  }
  for (const std::string& path : all) {
    if (std::ranges::none_of(plan.paths, [&](const auto& above) { return is_within(path, above); }))
      plan.paths.insert(path);
  }
  for (const std::string& other : present.projects | std::views::keys) {
    if (projects.contains(other)) continue;
    for (const std::string& theirs : paths_of_project(other, present)) {
      for (const std::string& ours : plan.paths) {
        if (!is_within(theirs, ours) && !is_within(ours, theirs)) continue;
        return refuse("The project in " + other + " uses " + std::max(theirs, ours) +
                      " too. Name it as well, or restore the whole volume.");
      }
    }
  }
  return plan;
}

Result<RestorePlan> RestorePlan::parse(const std::string& text) {
  const JsonTree json = JsonTree::parse(text, nullptr, false);
  const Result<VolumeRecord> record = VolumeRecord::parse(json_text(json, "record"));
  RestorePlan plan{.past = record.value_or(VolumeRecord()), .aside = json_text(json, "aside")};
  bool is_sound = !plan.past.projects.empty() && is_path_in_volume(plan.aside) &&
                  is_within(plan.aside, kBeforeRestoreDirectory);
  for (const JsonTree& each : json_field(json, "paths")) {
    is_sound = is_sound && each.is_string() && each != kTopPath && is_path_in_volume(each);
    if (is_sound) plan.paths.insert(each.get<std::string>());
  }
  if (is_sound) return plan;
  return fail(ErrorCode::corrupt, std::string(kRestorePlanName) + " is damaged, and is ignored.");
}

std::string RestorePlan::text() const {
  return to_text(JsonTree{{"record", past.text()}, {"paths", paths}, {"aside", aside}});
}

Result<void> RestorePlan::exchange_files(const ProjectDirectory& top) const {
  std::vector<std::string> words{"sh", "-c", kExchangeFiles, "sh", kRestoredFiles, aside};
  words.insert(words.end(), paths.begin(), paths.end());
  const Result<std::string> done = top.run(std::move(words));
  return done ? Result<void>() : fail(done);
}

}  // namespace quorate::volume
