// Builds a ServeConfig from the command line, the environment, a file and the defaults, in this
// order of precedence.
#pragma once

#include <expected>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "config/serve_config.hpp"
#include "config/setting.hpp"

namespace quorate {

struct ConfigSources {
  // The process is a witness, which accepts only witness_settings().
  bool witness = false;
  // All values of each setting, in the order given.
  std::map<std::string, std::vector<std::string>> flags;
  // The variables whose names begin with QUORATE_.
  std::map<std::string, std::string> environment;
  // Path of the TOML file, whose keys are the names of the settings.
  std::optional<std::string> file;
};

// All errors at once. Each is a sentence that says where the error is.
using ConfigErrors = std::vector<std::string>;

struct LoadedConfig {
  // Includes the nodes of the cluster.
  ServeConfig config;
  GivenSettings given;
  // A sentence for each setting that has no effect.
  std::vector<std::string> warnings;
};

// Reads the file, if there is one, and changes nothing on disk.
std::expected<LoadedConfig, ConfigErrors> load_config(const ConfigSources& sources);
// The same, for those who look for more errors. A setting with a wrong value keeps its default.
LoadedConfig load_config(const ConfigSources& sources, ConfigErrors& errors);

// An error names settings as options. This adds where those are that were given otherwise.
std::string with_places(const std::string& error, const GivenSettings& given);

}  // namespace quorate
