#include "clients/volume/compose/container_settings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>

#include "base/util/ascii.hpp"

namespace quorate::volume {
namespace {

using SettingKind = SettingName::Kind;

// By their names in a definition and in Docker.
constexpr auto kComparedFields =
    std::to_array<std::pair<const char*, const char*>>({{"image", "Image"},
                                                        {"command", "Cmd"},
                                                        {"entrypoint", "Entrypoint"},
                                                        {"user", "User"},
                                                        {"hostname", "Hostname"}});

std::string text_of_setting(const JsonTree& value) {
  if (value.is_string()) return value.get<std::string>();
  std::vector<std::string> words;
  if (value.is_array()) std::ranges::transform(value, std::back_inserter(words), text_of_setting);
  return fmt::format("{}", fmt::join(words, " "));
}

void add_variables(ContainerSettings& settings, const JsonTree& config) {
  for (const JsonTree& each : json_field(config, "Env")) {
    const std::string line = text_of_setting(each);
    if (const std::size_t sign = line.find('='); sign != std::string::npos)
      settings[{SettingKind::variable, line.substr(0, sign)}] = line.substr(sign + 1);
  }
}

void add_mounts(ContainerSettings& settings, const std::vector<ContainerMount>& mounts) {
  for (const ContainerMount& each : mounts) {
    if (each.is_anonymous()) continue;
    std::error_code error;
    const std::filesystem::path real = std::filesystem::weakly_canonical(each.source, error);
    settings[{SettingKind::mount, normal_path_text(each.destination)}] =
        each.volume.empty() ? normal_path_text(error ? each.source : real.string())
                            : "the Docker volume " + each.volume;
  }
}

// By the port in the container.
using PublishedPorts = std::map<std::string, std::set<std::string>>;

std::string published_text(std::string address, const std::string& port) {
  std::erase_if(address, [](char each) { return each == '[' || each == ']'; });
  return (address.empty() || address == "0.0.0.0" ? "" : address + ":") +
         (port.empty() ? "0" : port);
}

void add_ports(ContainerSettings& settings, const PublishedPorts& ports) {
  for (const auto& [port, published] : ports)
    settings[{SettingKind::port, port}] = fmt::format("{}", fmt::join(published, ", "));
}

ContainerSettings actual_settings(const Container& container, const JsonTree& inspected) {
  const JsonTree& config = json_field(inspected, "Config");
  ContainerSettings settings;
  add_mounts(settings, container.mounts);
  add_variables(settings, config);
  for (const auto& [field, in_docker] : kComparedFields) {
    if (std::string text = text_of_setting(json_field(config, in_docker)); !text.empty())
      settings[{SettingKind::field, field}] = std::move(text);
  }
  PublishedPorts ports;
  for (const auto& [port, bindings] :
       json_field(json_field(inspected, "HostConfig"), "PortBindings").items()) {
    for (const JsonTree& each : bindings)
      ports[port].insert(published_text(json_text(each, "HostIp"), json_text(each, "HostPort")));
  }
  add_ports(settings, ports);
  for (const auto& [name, value] : json_field(config, "Labels").items())
    settings[{SettingKind::label, name}] = text_of_setting(value);
  return settings;
}

// Whether a container can have the setting although its definition does not name it.
bool has_other_origin(const SettingName& setting, const JsonTree& service, const JsonTree& image) {
  const auto has = [&service](const char* field) { return !json_field(service, field).is_null(); };
  if (setting.kind == SettingKind::mount) return has("volumes_from") || has("use_api_socket");
  if (setting.kind == SettingKind::variable) {
    // Docker's client adds the proxies of its user.
    const std::size_t last = setting.name.rfind('_');
    const bool is_proxy =
        last != std::string::npos && equal_ignoring_case(setting.name.substr(last), "_proxy");
    const bool is_named = json_field(service, "environment").contains(setting.name);
    return !is_named && (is_proxy || image.is_null() || has("models") || has("use_api_socket"));
  }
  if (setting.kind == SettingKind::field) return setting.name != "user" || image.is_null();
  return setting.kind == SettingKind::label;
}

}  // namespace

ContainerSettings defined_settings(const ProjectDefinition& project, const std::string& name,
                                   const JsonTree& image) {
  ContainerSettings settings;
  const auto found = project.services.find(name);
  if (found == project.services.end()) return settings;
  const JsonTree& service = json_field(json_field(project.whole, "services"), name.c_str());
  const JsonTree& defaults = json_field(image, "Config");
  add_mounts(settings, found->second.mounts);
  add_variables(settings, defaults);
  for (const auto& [variable, value] : json_field(service, "environment").items()) {
    settings[{SettingKind::variable, variable}] = unescaped_dollars(text_of_setting(value));
    if (value.is_null()) settings.erase({SettingKind::variable, variable});
  }
  if (const std::string user = json_text(defaults, "User"); !user.empty())
    settings[{SettingKind::field, "user"}] = user;
  for (const auto& [field, in_docker] : kComparedFields) {
    if (const std::string text = text_of_setting(json_field(service, field)); !text.empty())
      settings[{SettingKind::field, field}] = unescaped_dollars(text);
  }
  PublishedPorts ports;
  for (const JsonTree& each : json_field(service, "ports")) {
    const std::string protocol = json_text(each, "protocol");
    ports[fmt::format("{}/{}", json_number(each, "target"), protocol.empty() ? "tcp" : protocol)]
        .insert(published_text(json_text(each, "host_ip"), json_text(each, "published")));
  }
  add_ports(settings, ports);
  for (const auto& [label, value] : json_field(service, "labels").items())
    settings[{SettingKind::label, label}] = unescaped_dollars(text_of_setting(value));
  return settings;
}

std::vector<SettingDifference> differences_from(const ProjectDefinition& project,
                                                const Container& container,
                                                const JsonTree& inspected, const JsonTree& image) {
  const JsonTree& service =
      json_field(json_field(project.whole, "services"), container.service.c_str());
  std::map<SettingName, SettingDifference> both;
  for (const auto& [setting, value] : actual_settings(container, inspected))
    both[setting].actual = value;
  for (const auto& [setting, value] : defined_settings(project, container.service, image))
    both[setting].defined = value;
  std::vector<SettingDifference> differences;
  for (auto& [setting, each] : both) {
    if (each.actual == each.defined) continue;
    // Docker discards them.
    if (setting.kind == SettingKind::port && json_text(service, "network_mode") == "host") continue;
    if (!each.defined && has_other_origin(setting, service, image)) continue;
    each.setting = setting;
    differences.push_back(std::move(each));
  }
  return differences;
}

}  // namespace quorate::volume
