// Finds out which ports of this machine belong to the volume's containers, and which containers
// have another way out.
//
// Threads: one at a time. Calls block while Docker does.
#pragma once

#include <memory>

#include "clients/volume/compose/container_terminals.hpp"
#include "clients/volume/compose/container_watch.hpp"
#include "clients/volume/compose/ways_out.hpp"
#include "clients/volume/gate/gate_tables.hpp"

namespace quorate::volume {

struct ContainerOutput {
  // Its project's directory, or empty if no project of the volume has it.
  std::string path = {};
  // Empty unless it is a service.
  std::string service = {};
  // Of `docker compose run`, and not ended yet.
  bool is_terminal = false;
  // Once found, it stays. See ways_out.hpp.
  std::string way_out = {};
  std::vector<MountedPath> mounts = {};
  // Null unless it runs, and all of its ports are known.
  std::shared_ptr<ContainerTerminals> run = {};
  Ports ports = {};
};

struct OutputCensus {
  // By their ids.
  std::map<std::string, ContainerOutput> containers = {};
  // None is sealed yet.
  PortRoles roles = {};
};

class CensusTaker {
 public:
  CensusTaker(ContainerWatch& watch, std::filesystem::path top)
      : watch_(watch), top_(std::move(top)) {}

  // Comes first, while no container of the volume runs. So all ports are foreign.
  OutputCensus begin();
  // Whether the last one may be outdated, though no link has changed.
  bool is_due() const { return is_unfinished_ || watch_.marks() != marks_; }
  // Error: io_error, if the kernel does not list its links.
  Result<OutputCensus> take();

 private:
  struct Examined {
    std::uint64_t mark = 0;
    Container container;
    ContainerOutput output;
    // The index of an interface that led nowhere known at the last census, or 0.
    int odd_interface = 0;
  };

  Result<void> examine(const std::string& id, const MarkedContainer& marked);
  Result<std::map<std::string, std::vector<NetworkLink>>> list_interfaces(
      const std::map<std::string, std::filesystem::path>& cgroups);
  void match_ports(Examined& each, const std::vector<NetworkLink>& interfaces,
                   const std::map<int, NetworkLink>& ports);
  void sort_other_ports(const std::map<int, NetworkLink>& before,
                        const std::map<int, NetworkLink>& ports, bool knows_all);

  ContainerWatch& watch_;
  const std::filesystem::path top_;
  std::map<std::string, std::uint64_t> marks_;
  std::map<std::string, Examined> examined_;
  PortRoles roles_;
  bool is_unfinished_ = true;
};

}  // namespace quorate::volume
