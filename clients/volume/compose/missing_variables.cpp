#include "clients/volume/compose/missing_variables.hpp"

#include <algorithm>
#include <array>

#include "base/util/ascii.hpp"

namespace quorate::volume {
namespace {

// Each costs up to two calls of Compose.
constexpr std::size_t kMaxTriedVariables = 50;
// One is valid as a port, and the other as the source of a bind.
constexpr std::array<std::string_view, 2> kMarkerValues{"54321", "/54321"};

std::set<std::string> variables_named_in(const std::string& text) {
  std::set<std::string> names;
  for (std::size_t at = text.find('$'); at != std::string::npos; at = text.find('$', at)) {
    const bool is_escape = text[++at] == '$';
    if (is_escape || text[at] == '{') ++at;
    std::string name;
    while (!is_escape && (is_letter(text[at]) || is_digit(text[at]) || text[at] == '_'))
      name += text[at++];
    if (!name.empty() && names.size() < kMaxTriedVariables) names.insert(name);
  }
  // A host has its own, whatever .env says.
  for (const char* own : {"HOME", "PATH", "PWD", "USER"}) names.erase(own);
  return names;
}

// Returns what `actual` has in the place of the marker, if the rest is equal.
std::optional<std::string> value_in_place_of(std::string_view marker, std::string_view marked,
                                             std::string_view actual) {
  const std::size_t at = marked.find(marker);
  if (at == std::string_view::npos || actual.size() + marker.size() < marked.size() ||
      !actual.starts_with(marked.substr(0, at)) ||
      !actual.ends_with(marked.substr(at + marker.size())))
    return std::nullopt;
  return std::string(actual.substr(at, actual.size() + marker.size() - marked.size()));
}

}  // namespace

std::vector<MissingVariable> find_missing_variables(
    const ProjectDirectory& directory, const std::string& service,
    const std::vector<SettingDifference>& differences, const JsonTree& image) {
  const JsonTree written =
      directory.resolve({"compose"}, {"--no-interpolate"}).value_or(JsonTree::object());
  std::set<std::string> names =
      variables_named_in(to_text({json_field(json_field(written, "services"), service.c_str()),
                                  json_field(written, "volumes"), json_field(written, "secrets")}));
  // `environment: [NAME]` passes a variable on.
  for (const SettingDifference& each : differences) {
    if (each.setting.kind == SettingName::Kind::variable && !each.defined &&
        names.size() < kMaxTriedVariables)
      names.insert(each.setting.name);
  }
  std::vector<MissingVariable> missing;
  for (const std::string& name : names) {
    for (const std::string_view marker : kMarkerValues) {
      const Result<ProjectDefinition> marked =
          directory.with_variable(name + "=" + std::string(marker)).load_definition();
      if (!marked) continue;
      ContainerSettings settings = defined_settings(*marked, service, image);
      for (const SettingDifference& each : differences) {
        const std::optional<std::string> value =
            each.actual ? value_in_place_of(marker, settings[each.setting], *each.actual)
                        : std::nullopt;
        if (value && std::ranges::count(missing, name, &MissingVariable::name) == 0)
          missing.push_back({.name = name, .value = *value, .setting = each.setting});
      }
      break;
    }
  }
  return missing;
}

}  // namespace quorate::volume
