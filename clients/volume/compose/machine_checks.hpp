// What a machine must have to run a project, and what Compose's own dry run does not see.
//
// Threads: any. Calls block, and change nothing. Errors: precondition_failed, which names what is
// missing; those of Docker.
#pragma once

#include "clients/volume/compose/project_directory.hpp"

namespace quorate::volume {

std::unexpected<Error> machine_lacks(const std::string& what);

// Returns why this machine's daemon cannot run a project safely, such as that it is Podman, or else
// an empty text.
Result<std::string> describe_foreign_docker();
// Fails for a Docker that cannot be fenced, or without a recent Compose.
Result<void> check_docker_and_compose();

// Fails if a directory outside the volume has a project of that name. Compose would take its
// containers for ours.
Result<void> check_project_name(const std::string& name,
                                const std::vector<ListedContainer>& containers,
                                const std::filesystem::path& top);
// Docker would create an empty directory in place of a missing one.
Result<void> check_outside_path(const std::string& path, const std::filesystem::path& top);

struct PublishedPort {
  // Empty for all.
  std::string address;
  std::uint16_t number = 0;
  bool is_udp = false;
};

struct MachineNeeds {
  static MachineNeeds of(const ProjectDefinition& project,
                         const std::vector<std::string>& services);

  // Asks only the kernel. The machine need not have `floating_address` yet.
  Result<void> check_devices_and_ports(const std::string& floating_address) const;
  Result<void> check_docker(const std::vector<ListedContainer>& containers,
                            const std::filesystem::path& top) const;

  std::set<std::string> devices = {};
  std::vector<PublishedPort> ports = {};
  std::set<std::string> container_names = {};
  std::set<std::string> runtimes = {};
};

}  // namespace quorate::volume
