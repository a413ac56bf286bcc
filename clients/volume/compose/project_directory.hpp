// Runs Compose in a project's directory, and reads and writes files there. All of that happens in
// other processes: a thread of the host that waited for its own mount could keep it from ending.
//
// Threads: any. Calls block. Error: io_error, with the program's own words.
#pragma once

#include <array>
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
  std::string platform;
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
  // Also those of inactive profiles.
  std::map<std::string, ServiceDefinition> all_services;
  // Those of hooks and mounts.
  std::set<std::string> other_images;
  std::set<std::string> external_networks;
  // The keys of the volumes that Docker would keep in its own directory, by their names in Docker.
  std::map<std::string, std::string> volumes;
  JsonTree whole;
};

// The images that services run in place of those that their definitions name.
using PinnedImages = std::map<std::string, std::string>;

// In the order in which Compose looks for them.
inline constexpr std::array kComposeFileNames{"compose.yaml", "compose.yml", "docker-compose.yml",
                                              "docker-compose.yaml"};

// `docker compose config` doubles each dollar sign.
std::string unescaped_dollars(std::string text);
// Without dots, and without a slash at its end.
std::string normal_path_text(const std::filesystem::path& path);
std::filesystem::path home_of_root();
// By Docker's own rule. It is then also a plain name for a directory.
bool is_name_of_docker_volume(const std::string& name);

class ProjectDirectory {
 public:
  // The volume's own directory.
  explicit ProjectDirectory(std::filesystem::path top) : top_(top), path_(std::move(top)) {}

  const std::filesystem::path& top() const { return top_; }
  const std::filesystem::path& path() const { return path_; }
  // From the top, which itself is ".".
  std::string relative() const { return path_.lexically_relative(top_); }
  // Returns another directory of the volume, by its path from the top.
  ProjectDirectory at(const std::string& relative) const;

  // Once the function returns true, its programs are killed.
  ProjectDirectory unless(std::function<bool()> is_unwanted) const;
  // Its programs get the variables that systemd gives a host, in place of this process's.
  ProjectDirectory as_in_service() const;
  // They get this NAME=VALUE too.
  ProjectDirectory with_variable(std::string assignment) const;

  // Fails unless Compose would find a definition in this very directory.
  Result<void> find_definition() const;
  Result<ProjectDefinition> load_definition() const;
  // Runs Docker with the words, `config` and the arguments.
  Result<JsonTree> resolve(std::vector<std::string> words,
                           const std::vector<std::string>& arguments = {}) const;
  // Runs `docker compose` with the words.
  Result<void> compose(const std::vector<std::string>& words, const PinnedImages& pins = {}) const;
  // Stops the services in the order of their dependencies. Only their hooks need the definition.
  Result<void> stop(const std::string& project, bool is_defined) const;
  Result<void> pull(const std::string& image, const std::string& platform,
                    std::chrono::seconds time = std::chrono::hours(1)) const;
  // Runs the words in the directory.
  Result<std::string> run(std::vector<std::string> words, const std::string& input = {}) const;

  // Names are relative. A missing file is empty.
  Result<std::string> read_file(const std::string& name) const;
  Result<void> replace_file(const std::string& name, const std::string& text) const;
  // Only root can enter it, unless it exists.
  Result<void> create_private_directory(const std::string& name) const;

 private:
  Result<std::vector<std::string>> file_arguments() const;

  std::filesystem::path top_;
  std::filesystem::path path_;
  std::function<bool()> is_unwanted_;
  // The arguments of `env`. Usually empty.
  std::vector<std::string> environment_;
};

}  // namespace quorate::volume
