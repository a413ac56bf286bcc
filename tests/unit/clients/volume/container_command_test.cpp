#include "clients/volume/cli/container_command.hpp"

#include <doctest/doctest.h>

namespace quorate::volume {
namespace {

using CommandLines = std::vector<std::vector<std::string>>;

TEST_CASE("a command that starts containers is recognised behind its wrappers") {
  for (const auto& command :
       CommandLines{{"docker", "run", "app"},
                    {"/usr/bin/podman", "start", "-a", "app"},
                    {"docker-compose", "-f", "a.yaml", "up"},
                    {"sudo", "-u", "ann", "docker", "compose", "up"},
                    {"env", "-C", "/srv", "A=1", "nice", "-n", "5", "nerdctl", "run", "app"},
                    {"env", "-S", "docker run app"},
                    {"sh", "-c", "cd /srv&&exec docker compose up"},
                    {"bash", "-lec", "# it's ours\nif true; then A=1 'docker' \\\n run app; fi"},
                    {"su", "ann", "-c", "sh -c \"podman-compose up\""}}) {
    CAPTURE(command.back());
    CHECK_FALSE(container_program_in(command).empty());
  }
}

TEST_CASE("a command that only mentions containers is not") {
  for (const auto& command : CommandLines{{"docker-entrypoint.sh", "run"},
                                          {"/usr/bin/docker-registry", "serve"},
                                          {"sudo", "-u", "docker", "app"},
                                          {"app", "--runtime", "docker", "run"},
                                          {"sh", "-c", "docker ps; exec app run"},
                                          {"sh", "-c", "echo 'docker run' # docker run"},
                                          {"python3", "-c", "docker run"}}) {
    CAPTURE(command.back());
    CHECK(container_program_in(command).empty());
  }
}

}  // namespace
}  // namespace quorate::volume
