#include "server/settings/settings_json.hpp"

namespace quorate {
namespace {

JsonTree remarks_json(const std::vector<SettingRemark>& remarks) {
  JsonTree json = JsonTree::array();
  for (const SettingRemark& each : remarks)
    json.push_back({{"name", each.name}, {"node", each.node}, {"detail", each.detail}});
  return json;
}

}  // namespace

JsonTree to_json(const Setting& setting, const SettingsOverview& overview) {
  JsonTree overrides = JsonTree::array();
  for (const auto& [node, report] : overview.reports) {
    if (const auto own = report.own.find(setting.name); own != report.own.end())
      overrides.push_back(
          {{"node", node}, {"value", own->second.value}, {"source", own->second.source}});
  }
  const bool is_shared =
      overview.has_cluster_scope && (is_of_cluster(setting.name) || setting.name == "mode");
  const auto stored = overview.values.find(setting.name);
  return {{"name", setting.name},
          {"scope", is_shared ? "cluster" : "node"},
          {"group", setting.group},
          {"description", setting.documentation},
          {"value_name", setting.value_name},
          {"list", setting.is_list},
          {"file", accepts_secret(setting.name)},
          {"common", is_common_setting(setting.name)},
          {"default", setting.default_text.empty() ? JsonTree() : JsonTree(setting.default_text)},
          {"value",
           is_shared && stored != overview.values.end() ? JsonTree(stored->second) : JsonTree()},
          {"overrides", std::move(overrides)}};
}

JsonTree to_json(const SettingsStatus& status) {
  return {{"backups_paused", status.backups_paused},
          {"differences", remarks_json(status.differences)},
          {"problems", remarks_json(status.problems)}};
}

}  // namespace quorate
