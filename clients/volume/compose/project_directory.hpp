// Runs Compose in a project's directory, and reads and writes files there. All of that happens in
// other processes: a thread of the host that waited for its own mount could keep it from ending.
//
// Threads: any. Calls block. Error: io_error, with the program's own words.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "clients/volume/compose/containers.hpp"

namespace quorate::volume {

struct ServiceDefinition {
  // Empty if it is only built.
  std::string image;
  bool has_build = false;
  std::set<std::string> bound_paths;
  // The paths in the container at which it mounts anything, and those with an anonymous volume.
  std::set<std::string> targets;
  std::set<std::string> anonymous_targets;
  // Its binds and named volumes, with the files of its secrets and configs.
  std::vector<ContainerMount> mounts;
};

// A project, as `docker compose config` resolves it.
struct ProjectDefinition {
  std::string name;
  std::map<std::string, ServiceDefinition> services;
  // The keys of the volumes that Docker would keep in its own directory, by their names in Docker.
  std::map<std::string, std::string> volumes;
  JsonTree whole;
};

// `docker compose config` doubles each dollar sign.
std::string unescaped_dollars(std::string text);
// Without dots, and without a slash at its end.
std::string normal_path_text(const std::filesystem::path& path);
std::filesystem::path home_of_root();

// Error: precondition_failed, if Compose is missing or too old.
Result<void> check_compose_version();

class ProjectDirectory {
 public:
  // Once `is_unwanted` returns true, the programs are killed.
  explicit ProjectDirectory(std::filesystem::path path, std::function<bool()> is_unwanted = {})
      : path_(std::move(path)), is_unwanted_(std::move(is_unwanted)) {}

  const std::filesystem::path& path() const { return path_; }

  // Its programs get the variables that systemd gives a host, in place of this process's.
  ProjectDirectory as_in_service() const;
  // They get this NAME=VALUE too.
  ProjectDirectory with_variable(std::string assignment) const;

  Result<ProjectDefinition> load_definition() const;
  // Runs Docker with the words, `config` and the arguments.
  Result<JsonTree> resolve(std::vector<std::string> words,
                           const std::vector<std::string>& arguments = {}) const;
  // Changes when a file with one of the usual names does. Empty if it cannot tell.
  std::string stamp_of_definition() const;
  // Unless `definition` is empty, it takes the place of the project's files.
  Result<void> compose(std::vector<std::string> words, const std::string& definition) const;
  // Stops the services in the order of their dependencies. It needs no valid definition.
  Result<void> stop(const std::string& project) const;
  Result<void> pull(const std::string& image) const;

  // Names are relative. A missing file is empty.
  Result<std::string> read_file(const std::string& name) const;
  Result<void> replace_file(const std::string& name, const std::string& text) const;
  Result<void> create_directory(const std::string& name) const;
  // Only root can enter it, unless it exists.
  Result<void> create_private_directory(const std::string& name) const;

 private:
  Result<std::string> run(std::vector<std::string> words, const std::string& input = {}) const;

  const std::filesystem::path path_;
  const std::function<bool()> is_unwanted_;
  // The arguments of `env`. Usually empty.
  std::vector<std::string> environment_;
};

}  // namespace quorate::volume
