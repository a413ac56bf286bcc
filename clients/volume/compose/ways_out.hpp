// Finds how a container could tell the outside of a change other than by packets through a bridge.
// Each answer is a clause such as "has a device", or empty.
//
// Threads: any. Errors: those of Docker, and of examine_paths().
#pragma once

#include "clients/volume/compose/containers.hpp"
#include "clients/volume/compose/path_facts.hpp"

namespace quorate::volume {

// `settings` is a container's HostConfig.
std::string way_out_by_settings(const JsonTree& settings);
// For a path outside the volume.
std::string way_out_by_bind(const ContainerMount& mount, const PathFacts& facts);

struct MountedPath {
  // From the volume's top, with a leading slash.
  std::filesystem::path path;
  // Empty for a bind.
  std::string volume;
};

struct ContainerMounts {
  std::string way_out = {};
  std::vector<MountedPath> inside = {};
};

// These two block.
Result<ContainerMounts> examine_mounts(const std::vector<ContainerMount>& mounts,
                                       const std::filesystem::path& top);
Result<std::string> way_out_by_networks(const std::vector<std::string>& networks);

}  // namespace quorate::volume
