// What Docker says about its volumes, and how one is removed or copied.
//
// Threads: any. Calls block. Errors: those of Docker, and of ProjectDirectory.
#pragma once

#include "clients/volume/compose/project_directory.hpp"

namespace quorate::volume {

// See bound_volumes.hpp.
inline constexpr const char* kVolumesDirectory = ".volumes";
inline constexpr const char* kVolumesByName = ".docker-volumes";

struct DockerVolume {
  enum class Kind : std::uint8_t {
    missing,
    // It binds a path in the volume.
    replicated,
    // Docker keeps its files in its own directory.
    ordinary,
    // A driver or its options put them elsewhere.
    elsewhere,
  };

  static Result<DockerVolume> find(const std::string& name, const std::filesystem::path& top);
  static Result<std::vector<DockerVolume>> list(const std::filesystem::path& top);

  // Whether a host has created it, and not Compose from the options of a driver.
  bool is_of_host() const;

  std::string name;
  Kind kind = Kind::missing;
  // Empty unless Compose has created it.
  std::string project = {};
  // Where an ordinary one has its files, and where Docker mounts any other.
  std::filesystem::path files = {};
  // Empty unless its options bind a directory of this machine.
  std::string bound_path = {};
};

// The same for the options of the driver `local`.
std::string path_bound_by(const JsonTree& options);

// The error for one that is in the way of a replicated one.
std::unexpected<Error> volume_in_the_way(const std::string& name);

// Fails if a container has it. The files of a bound one stay.
Result<void> remove_docker_volume(const std::string& name);
// Removes a bound one that a former ownership has left. If Docker keeps it, makes sure that it
// leads to the present mount.
Result<void> clear_bound_volume(const DockerVolume& volume);

// Copies an ordinary one that nothing writes to, compares the copy, and flushes it. Neither path is
// in a mounted volume. An equal copy that is there already is kept.
Result<void> copy_docker_volume(const DockerVolume& volume, const std::filesystem::path& copy);

}  // namespace quorate::volume
