// What the owner notes in the volume about its containers. So a standby can prepare for them, a
// takeover runs the same images, and a restore takes the images back together with the data.
#pragma once

#include <map>
#include <set>
#include <string>

#include "base/util/error.hpp"

namespace quorate::volume {

// At the volume's top.
inline constexpr const char* kProjectRecordName = ".quorate-project.json";
inline constexpr std::size_t kMaxProjectRecordBytes = 1024UL * 1024;

struct ServiceRecord {
  // As the definition names it.
  std::string image = {};
  // REPOSITORY@DIGEST. Empty if no registry has it, so that each host has its own.
  std::string digest = {};
  // Compose builds it.
  bool is_built = false;
  // The names in Docker of its replicated volumes.
  std::set<std::string> volumes = {};
  // These are not replicated. Each host must have them.
  std::set<std::string> outside_paths = {};
  std::set<std::string> external_volumes = {};
  // Nor are these, which Compose creates with the options of a driver.
  std::set<std::string> driver_volumes = {};

  bool operator==(const ServiceRecord&) const = default;
};

struct ProjectRecord {
  // An empty text is an empty record. Error: corrupt.
  static Result<ProjectRecord> parse(const std::string& text);
  std::string text() const;
  std::set<std::string> volumes() const;
  // Returns a list for people, or an empty text.
  std::string unreplicated() const;
  bool operator==(const ProjectRecord&) const = default;

  std::string name = {};
  std::map<std::string, ServiceRecord> services = {};
};

}  // namespace quorate::volume
