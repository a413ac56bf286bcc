#include "clients/volume/host/path_checks.hpp"

#include <unistd.h>

#include <cstdlib>
#include <sstream>

#include "clients/volume/copy/path_kinds.hpp"

namespace quorate::volume {
namespace {

constexpr int kMaxFollowedLinks = 40;

// Where execvp() looks.
std::vector<std::filesystem::path> places_of_program(const std::string& program) {
  if (program.contains('/')) return {program};
  const char* const variable = std::getenv("PATH");
  std::istringstream entries(std::string(variable != nullptr ? variable : "/bin:/usr/bin") + ':');
  std::vector<std::filesystem::path> places;
  for (std::string entry; std::getline(entries, entry, ':');)
    places.push_back(std::filesystem::path(entry) / program);
  return places;
}

Result<void> check_program(const std::string& program, const HostOptions& options) {
  for (const std::filesystem::path& place : places_of_program(program)) {
    if (leads_into(options.working_directory / place, options.directory)) return {};
    std::error_code ignored;
    if (std::filesystem::is_regular_file(place, ignored) && ::access(place.c_str(), X_OK) == 0)
      return {};
  }
  return fail(ErrorCode::not_found,
              "Cannot run " + program + ": no executable file has that name.");
}

}  // namespace

std::optional<std::filesystem::path> path_within(std::filesystem::path path,
                                                 const std::filesystem::path& directory) {
  for (int links = 0; links < kMaxFollowedLinks && !path.empty(); ++links) {
    std::error_code error;
    const std::filesystem::path whole = std::filesystem::absolute(path, error);
    // The working directory may be in a former mount.
    if (error) return path;
    // After the first link, `path` collects its target and the remaining names.
    path.clear();
    std::filesystem::path reached;
    for (const std::filesystem::path& name : whole) {
      if (!path.empty()) {
        path /= name;
        continue;
      }
      if (name.empty() || name == ".") continue;
      reached = name == ".." ? reached.parent_path() : reached / name;
      if (is_within(reached, directory)) continue;
      const std::filesystem::path target = std::filesystem::read_symlink(reached, error);
      if (!error) path = reached.parent_path() / target;
    }
    if (path.empty() && is_within(reached, directory)) return reached.lexically_relative(directory);
  }
  return std::nullopt;
}

bool is_same_place(const std::filesystem::path& path, const std::filesystem::path& directory) {
  std::error_code error;
  if (std::filesystem::equivalent(path, directory, error)) return true;
  // A dead mount has no status.
  return (std::filesystem::absolute(path, error) / "").lexically_normal() == directory / "";
}

Result<void> check_programs(const HostOptions& options) {
  if (!options.takeover_program.empty()) {
    if (auto found = check_program(options.takeover_program, options); !found) return found;
  }
  return options.command.empty() ? Result<void>() : check_program(options.command.front(), options);
}

Result<void> check_local_patterns(const HostOptions& options) {
  for (const std::string& pattern : options.local_patterns) {
    if (!pattern.starts_with('/') || !leads_into(pattern, options.directory)) continue;
    return fail(ErrorCode::precondition_failed, "--local " + pattern +
                                                    " includes the volume's directory. Give the "
                                                    "path from the volume's top, such as ./logs.");
  }
  return {};
}

}  // namespace quorate::volume
