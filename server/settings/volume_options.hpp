// The options with which a volume's hosts run, as `quorate run --service` stores them. They are
// among the cluster's settings, since only its admins may choose what root runs on other machines.
#pragma once

#include <string>
#include <vector>

#include "base/json/json_tree.hpp"
#include "core/coordinator/cluster.hpp"

namespace quorate {

std::string key_of_volume_options(const std::string& volume);

// Both are as far as this process knows. The first is null if none are stored.
JsonTree known_volume_options(const Cluster& cluster, const std::string& volume);
std::vector<std::string> volumes_with_options(const Cluster& cluster);

// Those of all volumes may take half of the room for settings. Error: limit_exceeded.
Result<SettingsChange> change_of_volume_options(const Cluster& cluster, const std::string& volume,
                                                const JsonTree& options);

}  // namespace quorate
