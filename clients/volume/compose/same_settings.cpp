#include "clients/volume/compose/same_settings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include "clients/volume/compose/missing_variables.hpp"
#include "clients/volume/compose/project_images.hpp"
#include "clients/volume/copy/path_kinds.hpp"

namespace quorate::volume {
namespace {

bool may_show(const SettingName& setting) {
  using enum SettingName::Kind;
  return setting.kind == mount || setting.kind == port || ::isatty(STDERR_FILENO) == 1 ||
         (setting.kind == field && setting.name != "command" && setting.name != "entrypoint");
}

std::string describe_difference(const SettingDifference& difference) {
  using enum SettingName::Kind;
  const auto& [kind, name] = difference.setting;
  const std::string subject = kind == mount      ? "mount at " + name
                              : kind == variable ? "variable " + name
                              : kind == port     ? "port for " + name
                              : kind == label    ? "label " + name
                                                 : name;
  if (!may_show(difference.setting)) return "Its " + subject + " would change.";
  return fmt::format("Its {} would change from {} to {}.", subject,
                     difference.actual.value_or("none"), difference.defined.value_or("none"));
}

std::string line_for_env(const MissingVariable& variable) {
  if (!may_show(variable.setting)) return "`" + variable.name + "=...`";
  const bool is_plain = variable.value.find_first_of(" \t\n#$'\"\\") == std::string::npos;
  std::string value;
  for (const char each : variable.value) {
    if (each == '"' || each == '\\' || each == '$') value += '\\';
    value += each;
  }
  return fmt::format("`{0}={1}{2}{1}`", variable.name, is_plain ? "" : "\"", value);
}

std::string cure_for(const ProjectDirectory& directory, const Container& container,
                     const std::vector<SettingDifference>& differences, const JsonTree& image) {
  std::vector<std::string> lines;
  bool hides_values = false;
  for (const MissingVariable& each :
       find_missing_variables(directory, container.service, differences, image)) {
    lines.push_back(line_for_env(each));
    hides_values |= !may_show(each.setting);
  }
  const std::string inspection = "`docker inspect " + container.name + "` shows the values.";
  if (!lines.empty()) {
    return fmt::format("A host does not see the variables of your shell. Put {} into .env.{}",
                       fmt::join(lines, " and "), hides_values ? " " + inspection : "");
  }
  const SettingDifference& first = differences.front();
  if (first.setting.kind == SettingName::Kind::mount && first.actual && first.defined &&
      first.actual->starts_with('/') && is_within(*first.defined, home_of_root())) {
    return fmt::format("A host runs as root, so ~ is root's home. Write `{}:{}` instead.",
                       *first.actual, first.setting.name);
  }
  return "Put the variables of your shell into .env, since a host does not see them. " + inspection;
}

}  // namespace

Result<void> check_same_settings(const ProjectDirectory& directory,
                                 const ProjectDefinition& project,
                                 const std::vector<Container>& containers) {
  for (const Container& each : containers) {
    if (!each.is_service()) continue;
    const Result<JsonTree> inspected = ask_docker({.path = "/containers/" + each.id + "/json"});
    if (!inspected) return fail(inspected);
    const Result<JsonTree> found = inspect_image(each.image_id);
    if (!found && found.error().code != ErrorCode::not_found) return fail(found);
    const JsonTree image = found.value_or(JsonTree());
    const std::vector<SettingDifference> differences =
        differences_from(project, each, *inspected, image);
    if (differences.empty()) continue;
    return fail(ErrorCode::precondition_failed,
                fmt::format("A host would not create the container {} as it is. {} {} Or, if you "
                            "have changed the definition on purpose, run `docker compose create`.",
                            each.name, describe_difference(differences.front()),
                            cure_for(directory, each, differences, image)));
  }
  return {};
}

}  // namespace quorate::volume
