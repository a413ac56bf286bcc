#include "clients/volume/compose/same_arguments.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <sstream>

#include "clients/volume/copy/path_kinds.hpp"

namespace quorate::volume {
namespace {

// Compose joins the paths in a label with commas.
std::vector<std::string> paths_in_label(const std::string& label) {
  std::vector<std::string> paths;
  std::istringstream parts(label);
  for (std::string path; std::getline(parts, path, ',');) paths.push_back(path);
  return paths;
}

std::string list_of_files(const std::string& label, const std::filesystem::path& directory,
                          std::string_view separator) {
  std::vector<std::string> paths = paths_in_label(label);
  for (std::string& path : paths) {
    std::error_code error;
    const std::filesystem::path given = path;
    const std::filesystem::path real =
        std::filesystem::weakly_canonical(given.parent_path(), error) / given.filename();
    if (is_within(real, directory)) path = real.lexically_relative(directory);
  }
  return fmt::format("{}", fmt::join(paths, separator));
}

// Returns null if Compose fails, as when one of the files is gone.
JsonTree resolve_as_created(const ProjectDirectory& directory, const Container& container,
                            const std::string& env_files) {
  std::error_code error;
  std::vector<std::string> words{
      "compose", "--project-name", container.project, "--project-directory",
      std::filesystem::weakly_canonical(container.project_directory, error)};
  for (const std::string& path : paths_in_label(container.definition_files))
    words.insert(words.end(), {"--file", path});
  for (const std::string& path : paths_in_label(env_files))
    words.insert(words.end(), {"--env-file", path});
  return directory.resolve(std::move(words), {"--", container.service}).value_or(JsonTree());
}

// `part` has only the service and what it depends on.
bool has_same_service(const JsonTree& whole, const JsonTree& part, const std::string& service) {
  if (whole.is_null()) return false;
  for (const char* section : {"volumes", "networks", "secrets", "configs"}) {
    for (const auto& [key, entry] : json_field(part, section).items()) {
      const JsonTree& other = json_field(json_field(whole, section), key.c_str());
      if (!other.is_null() && other != entry) return false;
    }
  }
  // Compose drops the optional dependencies on services that are not chosen.
  const auto service_in = [&service](const JsonTree& project) {
    JsonTree entry = json_field(json_field(project, "services"), service.c_str());
    if (entry.is_object()) entry.erase("depends_on");
    return entry;
  };
  return service_in(whole) == service_in(part);
}

Result<void> check_arguments_of(const ProjectDirectory& directory, const JsonTree& of_host,
                                const Container& container) {
  const std::string& service = container.service;
  const JsonTree as_created = resolve_as_created(directory, container, container.env_files);
  if (as_created.is_null() || has_same_service(of_host, as_created, service)) return {};
  const JsonTree without_env =
      container.env_files.empty() ? as_created : resolve_as_created(directory, container, "");
  const bool needs_env = !has_same_service(without_env, as_created, service);
  std::vector<std::string> cures;
  if (needs_env) {
    cures.push_back("Replace the variables in .env with the lines of " +
                    list_of_files(container.env_files, directory.path(), " and ") + ".");
  }
  // If Compose needs the variables, nothing tells yet whether it needs the files too.
  if (!without_env.is_null() && !has_same_service(of_host, without_env, service)) {
    const std::string files = list_of_files(container.definition_files, directory.path(), ":");
    const bool is_outside = files.starts_with('/') || files.contains(":/");
    cures.push_back(
        is_outside ? "Move all of " + files +
                         " into the directory, name them in a line `COMPOSE_FILE=A:B` in .env, and "
                         "run `docker compose create`."
                   : "Put `COMPOSE_FILE=" + files +
                         "` into .env. Or, if you have added a file on purpose, run `docker "
                         "compose create`.");
  }
  return fail(ErrorCode::precondition_failed,
              fmt::format("The container {} was created from other files than a host would use, "
                          "since that passes Compose no -f and no --env-file. {}",
                          container.name, fmt::join(cures, " ")));
}

}  // namespace

Result<void> check_same_arguments(const ProjectDirectory& directory,
                                  const ProjectDefinition* project,
                                  const std::vector<Container>& containers) {
  JsonTree of_host;
  if (project != nullptr)
    of_host = directory.resolve({"compose", "--profile", "*"}).value_or(project->whole);
  for (const Container& each : containers) {
    if (!each.is_service()) continue;
    if (auto same = check_arguments_of(directory, of_host, each); !same) return same;
    if (project == nullptr || project->services.contains(each.service)) continue;
    const JsonTree& profiles =
        json_field(json_field(json_field(of_host, "services"), each.service.c_str()), "profiles");
    return fail(ErrorCode::precondition_failed,
                "A host would not start the service " + each.service + ". " +
                    (profiles.empty() || !profiles[0].is_string()
                         ? "Define it again"
                         : "Put `COMPOSE_PROFILES=" + profiles[0].get<std::string>() +
                               "` into .env, with commas between several profiles") +
                    ", or remove its container with `docker rm " + each.name + "`.");
  }
  return {};
}

}  // namespace quorate::volume
