#include "core/cluster/cluster_settings.hpp"

#include <utility>

#include "base/util/hex.hpp"
#include "base/util/whole_number.hpp"

namespace quorate {
namespace {

std::optional<std::string> take_hex_line(std::string_view& text) {
  const std::size_t end = text.find('\n');
  if (end == std::string_view::npos) return std::nullopt;
  std::optional<std::string> bytes = from_hex(text.substr(0, end));
  text.remove_prefix(end + 1);
  return bytes;
}

}  // namespace

Result<ClusterSettings> changed_settings(ClusterSettings settings, const SettingsChange& change) {
  for (const auto& [name, value] : change) {
    settings.values.erase(name);
    if (value) settings.values.emplace(name, *value);
  }
  std::size_t bytes = 0;
  for (const auto& [name, value] : settings.values) bytes += name.size() + value.size();
  if (bytes <= kMaxClusterSettingsBytes) return settings;
  return fail(ErrorCode::limit_exceeded, "All settings of a cluster together may take " +
                                             std::to_string(kMaxClusterSettingsBytes) + " bytes.");
}

std::string to_text(const ClusterSettings& settings) {
  std::string text = std::to_string(settings.version) + '\n';
  for (const auto& [name, value] : settings.values)
    text += to_hex(name) + '\n' + to_hex(value) + '\n';
  return text;
}

std::optional<ClusterSettings> parse_cluster_settings(std::string_view text) {
  ClusterSettings settings;
  const std::size_t end = text.find('\n');
  const auto version = whole_number<std::uint64_t>(text.substr(0, end));
  if (end == std::string_view::npos || !version) return std::nullopt;
  settings.version = *version;
  text.remove_prefix(end + 1);
  while (!text.empty()) {
    std::optional<std::string> name = take_hex_line(text);
    std::optional<std::string> value = take_hex_line(text);
    if (!name || !value) return std::nullopt;
    settings.values.emplace(std::move(*name), std::move(*value));
  }
  return settings;
}

}  // namespace quorate
