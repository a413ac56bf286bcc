#include "config/setting_scopes.hpp"

#include <algorithm>
#include <array>
#include <ranges>

#include "config/setting_checks.hpp"

namespace quorate {
namespace {

// AppliedSettings must put each of these into effect.
constexpr auto kClusterSettingNames = std::to_array<std::string_view>(
    {// What clients may send, and how it is understood.
     "cors-origins", "database-domain",
     // Identity providers.
     "jwt-keys", "jwt-issuer", "jwt-audience", "jwt-user-claim", "jwt-database-claim", "jwt-role",
     "jwt-format",
     // Backups.
     "backup-to", "backup-key-file", "backup-every-ms", "backup-snapshot-every-ms",
     "backup-keep-ms", "backup-check-every-ms",
     // Notifications.
     "notify-url", "ping-url",
     // Sizes.
     "max-body-bytes", "max-restore-bytes", "max-ingest-bytes", "max-json-depth", "max-json-values",
     "max-statements", "max-sql-bytes", "max-parameters", "max-parameter-rows", "max-result-rows",
     "max-result-bytes", "max-kept-result-bytes",
     // Times.
     "default-timeout-ms", "max-timeout-ms", "key-retention-ms", "statement-time-ms",
     "busy-write-time-ms", "turn-silence-ms", "turn-time-ms", "stream-time-ms"});

constexpr std::array<std::string_view, 20> kCommonSettingNames{
    // The cluster's.
    "backup-to", "backup-key-file", "backup-every-ms", "backup-keep-ms", "jwt-keys", "jwt-issuer",
    "jwt-audience", "jwt-role", "cors-origins", "max-body-bytes", "max-result-rows",
    "default-timeout-ms", "statement-time-ms", "notify-url",
    // A node's.
    "listen", "data-dir", "tls-cert", "tls-key", "max-result-memory-bytes", "log-level"};

}  // namespace

bool is_of_cluster(std::string_view name) {
  return std::ranges::count(kClusterSettingNames, name) != 0;
}

bool accepts_secret(std::string_view name) {
  return name == "backup-key-file" || name == "jwt-keys";
}

bool is_secret_url(std::string_view name) {
  return name == "notify-url" || name == "ping-url";
}

bool is_common_setting(std::string_view name) {
  return std::ranges::count(kCommonSettingNames, name) != 0;
}

const Setting* find_setting(std::string_view name) {
  const auto found = std::ranges::find(serve_settings(), name, &Setting::name);
  return found == serve_settings().end() ? nullptr : &*found;
}

std::expected<void, std::string> apply_stored(const Setting& setting, std::string_view value,
                                              ServeConfig& config) {
  if (value.empty()) return std::unexpected(setting.name + " must not be empty. Unset it instead.");
  if (!setting.is_list && value.contains('\n'))
    return std::unexpected(setting.name + " accepts exactly one value.");
  for (const auto line : std::views::split(value, '\n')) {
    const std::string_view item(line);
    if (const auto applied = setting.apply(config, item); !applied)
      return std::unexpected(setting.name + " " + applied.error() + ", not \"" + std::string(item) +
                             "\".");
  }
  return {};
}

LayeredConfig with_cluster_values(const LoadedConfig& own, const ClusterSettings::Values& values) {
  LayeredConfig layered{.config = own.config};
  for (const auto& [name, value] : values) {
    if (!is_of_cluster(name) || own.given.contains(name)) continue;
    if (const auto applied = apply_stored(*find_setting(name), value, layered.config); !applied)
      layered.mistakes.push_back({.name = name, .detail = applied.error()});
  }
  for (const std::string& contradiction : find_contradictions(layered.config, false)) {
    // Those that concern the cluster's settings begin with one, as an option.
    const std::string name = contradiction.substr(2, contradiction.find(' ') - 2);
    if (is_of_cluster(name))
      layered.mistakes.push_back({.name = name, .detail = with_places(contradiction, own.given)});
  }
  return layered;
}

}  // namespace quorate
