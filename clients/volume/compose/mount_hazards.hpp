// Decides whether a writable mount keeps data where a takeover would lose it, and words the cure.
// It asks Docker nothing.
#pragma once

#include <optional>
#include <set>

#include "clients/volume/compose/path_facts.hpp"

namespace quorate::volume {

// A fault of a project that loses acknowledged writes, although the project runs.
struct Hazard {
  // The same for a service's definition and for each of its containers.
  std::string key;
  // For people: the fault and its cure.
  std::string message;
  // A new container would lack its last commits, so it must be cured before any other.
  bool is_database = false;
};

struct WritableMount {
  std::string service;
  // Empty for a Docker volume that binds no path.
  std::string source;
  std::string target;
  // The name of an unreplicated Docker volume. Empty for a bind.
  std::string volume = {};
  // The name of a container that has this mount, if one is known.
  std::string container = {};
  // "-wal" or "-journal", if that container has such a file of its own beside the target.
  std::string side_file = {};
  // A directory of the service has the source under the target's own name as well.
  bool is_beside_its_directory = false;
};

// Both are canonical.
struct HazardPlace {
  std::filesystem::path top;
  std::filesystem::path project;
};

// `facts` describe the source, if there is one. `accepted` has absolute paths and names of Docker
// volumes.
std::optional<Hazard> hazard_of_mount(const WritableMount& mount, const PathFacts& facts,
                                      const HazardPlace& place,
                                      const std::set<std::string>& accepted);

// Whether the path is one of the accepted ones, or below one.
bool is_accepted_path(const std::filesystem::path& path, const std::set<std::string>& accepted);

}  // namespace quorate::volume
