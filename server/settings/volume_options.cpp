#include "server/settings/volume_options.hpp"

namespace quorate {
namespace {

constexpr std::string_view kVolumeOptionsPrefix = "volume-options/";

// By the names of the volumes.
std::map<std::string, std::string> stored_volume_options(const Cluster& cluster) {
  std::map<std::string, std::string> all;
  const auto known = cluster.known_settings();
  if (!known) return all;
  for (const auto& [key, value] : known->values) {
    if (key.starts_with(kVolumeOptionsPrefix)) all[key.substr(kVolumeOptionsPrefix.size())] = value;
  }
  return all;
}

}  // namespace

std::string key_of_volume_options(const std::string& volume) {
  return std::string(kVolumeOptionsPrefix) + volume;
}

JsonTree known_volume_options(const Cluster& cluster, const std::string& volume) {
  JsonTree options = JsonTree::parse(stored_volume_options(cluster)[volume], nullptr, false);
  return options.is_object() ? options : JsonTree();
}

std::vector<std::string> volumes_with_options(const Cluster& cluster) {
  std::vector<std::string> names;
  for (const auto& [name, value] : stored_volume_options(cluster)) names.push_back(name);
  return names;
}

Result<SettingsChange> change_of_volume_options(const Cluster& cluster, const std::string& volume,
                                                const JsonTree& options) {
  std::map<std::string, std::string> all = stored_volume_options(cluster);
  all[volume] = to_text(options);
  std::size_t bytes = 0;
  for (const auto& [name, value] : all) bytes += key_of_volume_options(name).size() + value.size();
  if (bytes > kMaxClusterSettingsBytes / 2)
    return fail(ErrorCode::limit_exceeded, "The options of all volumes may have at most " +
                                               std::to_string(kMaxClusterSettingsBytes / 2) +
                                               " bytes.");
  return SettingsChange{{key_of_volume_options(volume), all[volume]}};
}

}  // namespace quorate
