// What the owner notes in the volume about its projects. So a standby can prepare for them, a
// takeover starts the same services with the same images, and a restore takes the images back
// together with the data.
//
// The file's top object is the project at the volume's top, and its `projects` has the others.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/util/error.hpp"

namespace quorate::volume {

// At the volume's top, where no container of an ordinary project can write.
inline constexpr const char* kProjectRecordName = ".quorate-project.json";
inline constexpr std::size_t kMaxProjectRecordBytes = 16UL * 1024 * 1024;
// A project's path is that of its directory, from the volume's top.
inline constexpr const char* kTopPath = ".";

struct ImageRecord {
  // As the definition names it. Empty if its service has had no container.
  std::string name = {};
  // REPOSITORY@DIGEST. Empty if no registry has it, so that each host has its own.
  std::string digest = {};
  // False while the digest may only be this machine's.
  bool is_confirmed = false;
  // Compose builds it.
  bool is_built = false;
  // Empty unless the definition names one.
  std::string platform = {};
  // Both as the owner's Docker gives them.
  std::string id = {};
  std::string created = {};

  bool operator==(const ImageRecord&) const = default;
};

// What the user has last done to a service. A takeover starts the first kind, and only creates the
// second.
enum class Wish : std::uint8_t { up, stopped, removed };

struct ServiceRecord {
  ImageRecord image = {};
  Wish wish = Wish::up;
  // The names in Docker of its replicated volumes.
  std::set<std::string> volumes = {};
  // All that it mounts of the volume, from the top.
  std::set<std::string> inside_paths = {};
  // These are not replicated. Each host must have them.
  std::set<std::string> outside_paths = {};
  std::set<std::string> external_volumes = {};
  // Nor are these, which Compose creates with the options of a driver.
  std::set<std::string> driver_volumes = {};

  bool operator==(const ServiceRecord&) const = default;
};

struct ProjectRecord {
  bool is_up() const;
  std::vector<ImageRecord> images() const;
  // Returns a list for people, or an empty text.
  std::string unreplicated() const;
  bool operator==(const ProjectRecord&) const = default;

  std::string name = {};
  std::map<std::string, ServiceRecord> services = {};
  // Those of hooks and mounts, by their names.
  std::map<std::string, ImageRecord> other_images = {};
  // The keys of its replicated Docker volumes, by their names in Docker.
  std::map<std::string, std::string> bound_volumes = {};
  // For each of its external bridge networks, the body of the request that creates it.
  std::map<std::string, std::string> networks = {};
  // The same for its own networks with a subnet in the definition.
  std::map<std::string, std::string> fixed_networks = {};
  // Of the definition that the owner has last found valid. See stamp_of_definition().
  std::string stamp = {};
  // False if it has not started on any host since the user's last change.
  bool is_proven = true;
  // Why a host would create other containers than the user has. Usually empty.
  std::string doubt = {};
  // Of its directory, which tells a moved one from a deleted one. 0 if it is unknown.
  std::uint64_t inode = 0;
};

struct VolumeRecord {
  // An empty text is an empty record. Error: corrupt.
  static Result<VolumeRecord> parse(const std::string& text);
  std::string text() const;
  void put(const std::string& path, ProjectRecord project);
  bool operator==(const VolumeRecord&) const = default;

  // The last owner's, as uname names it.
  std::string processor = {};
  // Those of the project at the top. They stay when it drops them, since another may name them.
  std::map<std::string, std::string> top_volumes = {};
  // By their paths.
  std::map<std::string, ProjectRecord> projects = {};
};

std::string processor_of_machine();
// Whether it is normal, relative, and does not leave the volume.
bool is_path_in_volume(const std::string& path);
// Names the project before the text, unless it is the one at the top.
std::string about_project(const std::string& path, const std::string& text);

}  // namespace quorate::volume
