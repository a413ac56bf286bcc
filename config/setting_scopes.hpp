// Tells which settings belong to the cluster, and lays their values under a node's own.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "config/loader.hpp"
#include "core/cluster/cluster_settings.hpp"

namespace quorate {

// Backups, identity providers and the limits that clients notice. All others are a node's.
bool is_of_cluster(std::string_view name);
// Whether the setting may name a file that the nodes pass on, and keep out of the log.
bool accepts_secret(std::string_view name);
// Whether it is a URL that may have a secret anywhere after its host. The nodes pass it on like the
// text of such a file.
bool is_secret_url(std::string_view name);
// Whether it is one of the twenty settings that most installations need.
bool is_common_setting(std::string_view name);

// Returns null if there is no such setting.
const Setting* find_setting(std::string_view name);

// Applies a value as the cluster stores it, where a list has one item on each line. The error is a
// sentence.
std::expected<void, std::string> apply_stored(const Setting& setting, std::string_view value,
                                              ServeConfig& config);

// What is wrong with a setting, as a sentence.
struct SettingMistake {
  std::string name;
  std::string detail;
  bool operator==(const SettingMistake&) const = default;
};

struct LayeredConfig {
  ServeConfig config;
  // Values that cannot be parsed, which are left out, and values that contradict others.
  std::vector<SettingMistake> mistakes = {};
};

// Returns the node's configuration, with the cluster's value for each setting that the node does
// not give itself. Unknown names are skipped, because a later release may have stored them.
LayeredConfig with_cluster_values(const LoadedConfig& own, const ClusterSettings::Values& values);

}  // namespace quorate
