// Puts a container, and the definition of its service, into one form, so that they can be compared.
// Compose's own hash cannot serve: it differs between its releases, and `config --hash` ignores
// env_file in most of them.
#pragma once

#include <map>

#include "clients/volume/compose/containers.hpp"
#include "clients/volume/compose/project_directory.hpp"

namespace quorate::volume {

struct SettingName {
  // In the order in which differences are reported.
  enum class Kind : std::uint8_t { mount, variable, field, port, label };

  Kind kind = Kind::field;
  // The path in the container, the variable, the field of the definition, the port or the label.
  std::string name;

  auto operator<=>(const SettingName&) const = default;
};

// A setting that is absent has no entry.
using ContainerSettings = std::map<SettingName, std::string>;

struct SettingDifference {
  SettingName setting;
  std::optional<std::string> actual;
  std::optional<std::string> defined;
};

// `image` is what Docker says about the container's image, and supplies the defaults.
ContainerSettings defined_settings(const ProjectDefinition& project, const std::string& service,
                                   const JsonTree& image);

// `inspected` is what Docker says about the container. Follows the links in the paths of binds.
std::vector<SettingDifference> differences_from(const ProjectDefinition& project,
                                                const Container& container,
                                                const JsonTree& inspected, const JsonTree& image);

}  // namespace quorate::volume
