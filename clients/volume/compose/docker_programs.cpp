#include "clients/volume/compose/docker_programs.hpp"

#include <unistd.h>

#include <atomic>
#include <memory>
#include <sstream>

#include "clients/child/child_program.hpp"
#include "clients/volume/compose/docker_api.hpp"

namespace quorate::volume {
namespace {

// That of Debian 13, and the oldest that is tested.
constexpr std::pair kOldestCompose{2, 26};
constexpr const char* kPrintComposePlugin =
    R"({{range .ClientInfo.Plugins}}{{if eq .Name "compose"}}{{.Path}}{{end}}{{end}})";

std::atomic<std::shared_ptr<const std::string>>& compose_plugin() {
  static std::atomic<std::shared_ptr<const std::string>> path;
  return path;
}

}  // namespace

std::vector<std::string> docker_command(std::vector<std::string> words) {
  const std::shared_ptr<const std::string> plugin = compose_plugin();
  // An upgrade may have moved it.
  const bool is_direct =
      words.front() == "compose" && plugin && ::access(plugin->c_str(), X_OK) == 0;
  if (is_direct) words.erase(words.begin());
  words.insert(words.begin(), {is_direct ? *plugin : "docker", "--host", docker_address()});
  return words;
}

Result<void> check_compose_version() {
  const std::string needed = "--compose requires Docker with Compose " +
                             std::to_string(kOldestCompose.first) + "." +
                             std::to_string(kOldestCompose.second) + " or later";
  const Result<std::string> printed =
      child::run_program({.words = docker_command({"compose", "version", "--short"})});
  if (!printed) {
    const bool has_docker = child::run_program({.words = {"docker", "--version"}}).has_value();
    return fail(ErrorCode::precondition_failed,
                needed + (has_docker ? ", but `docker compose version` fails. Install the plugin."
                                     : ", but the program docker is missing."));
  }
  const std::string text = printed->substr(0, printed->find('\n'));
  std::pair version{0, 0};
  char dot = 0;
  std::istringstream(text.substr(text.starts_with('v') ? 1 : 0)) >> version.first >> dot >>
      version.second;
  // Some builds only say "dev". An old one would refuse our options.
  if (dot != '.' || version >= kOldestCompose) return {};
  return fail(ErrorCode::precondition_failed, needed + ", but this machine has " + text + ".");
}

void find_compose_plugin() {
  const Result<std::string> printed =
      child::run_program({.words = docker_command({"info", "--format", kPrintComposePlugin}),
                          .time = kDockerPatience});
  if (printed)
    compose_plugin() = std::make_shared<std::string>(printed->substr(0, printed->find('\n')));
}

}  // namespace quorate::volume
