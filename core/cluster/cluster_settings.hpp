// The settings that belong to a cluster rather than to its nodes. The core only stores them: what
// a name means, and whether a value is valid, is up to the server. Plain values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/util/error.hpp"

namespace quorate {

// For all names and values together.
inline constexpr std::size_t kMaxClusterSettingsBytes = 32UL * 1024;

struct ClusterSettings {
  using Values = std::map<std::string, std::string, std::less<>>;

  // The index of the entry that changed them last; 1 for those of the bootstrap.
  std::uint64_t version = 0;
  Values values = {};

  bool operator==(const ClusterSettings&) const = default;
};

// New values by name. nullopt removes a setting.
using SettingsChange = std::map<std::string, std::optional<std::string>>;

// Returns the settings after the change, with their former version. Error: limit_exceeded.
Result<ClusterSettings> changed_settings(ClusterSettings settings, const SettingsChange& change);

// Formats a line with the version, and then a line for each name and for each value, in
// hexadecimal digits.
std::string to_text(const ClusterSettings& settings);
std::optional<ClusterSettings> parse_cluster_settings(std::string_view text);

}  // namespace quorate
