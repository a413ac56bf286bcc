#include "clients/volume/compose/project_record.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/utsname.h>

#include <algorithm>
#include <filesystem>
#include <ranges>

#include "base/json/json_tree.hpp"

namespace quorate::volume {
namespace {

constexpr int kProjectRecordFormat = 1;

std::set<std::string> json_texts(const JsonTree& object, const char* name) {
  std::set<std::string> texts;
  for (const JsonTree& each : json_field(object, name)) {
    if (each.is_string()) texts.insert(each.get<std::string>());
  }
  return texts;
}

ImageRecord image_record_in(const JsonTree& json) {
  return {.name = json_text(json, "image"),
          .digest = json_text(json, "digest"),
          .is_confirmed = json_field(json, "is_confirmed") == true,
          .is_built = json_field(json, "is_built") == true,
          .platform = json_text(json, "platform"),
          .id = json_text(json, "image_id"),
          .created = json_text(json, "created")};
}

JsonTree image_record_json(const ImageRecord& image) {
  return {{"image", image.name},
          {"digest", image.digest},
          {"is_confirmed", image.is_confirmed},
          {"is_built", image.is_built},
          {"platform", image.platform},
          {"image_id", image.id},
          {"created", image.created}};
}

ProjectRecord project_record_in(const JsonTree& json) {
  ProjectRecord record{.name = json_text(json, "name"),
                       .stamp = json_text(json, "stamp"),
                       .is_proven = json_field(json, "is_proven") != false,
                       .doubt = json_text(json, "doubt"),
                       .inode = static_cast<std::uint64_t>(json_number(json, "inode"))};
  for (const auto& [name, service] : json_field(json, "services").items()) {
    const std::string wish = json_text(service, "wish");
    record.services[name] = {.image = image_record_in(service),
                             .wish = wish == "stopped"   ? Wish::stopped
                                     : wish == "removed" ? Wish::removed
                                                         : Wish::up,
                             .volumes = json_texts(service, "volumes"),
                             .inside_paths = json_texts(service, "inside_paths"),
                             .outside_paths = json_texts(service, "outside_paths"),
                             .external_volumes = json_texts(service, "external_volumes"),
                             .driver_volumes = json_texts(service, "driver_volumes")};
  }
  for (const auto& [name, image] : json_field(json, "other_images").items())
    record.other_images[name] = image_record_in(image);
  for (const auto& [name, key] : json_field(json, "bound_volumes").items()) {
    if (key.is_string() && is_path_in_volume(key)) record.bound_volumes[name] = key;
  }
  for (const auto& [name, network] : json_field(json, "networks").items())
    record.networks[name] = to_text(network);
  for (const auto& [name, network] : json_field(json, "fixed_networks").items())
    record.fixed_networks[name] = to_text(network);
  return record;
}

JsonTree project_record_json(const ProjectRecord& record) {
  JsonTree json{{"name", record.name},           {"stamp", record.stamp},
                {"is_proven", record.is_proven}, {"doubt", record.doubt},
                {"inode", record.inode},         {"bound_volumes", record.bound_volumes},
                {"services", JsonTree::object()}};
  for (const auto& [name, service] : record.services) {
    JsonTree entry = image_record_json(service.image);
    entry.update({{"wish", service.wish == Wish::up        ? "up"
                           : service.wish == Wish::stopped ? "stopped"
                                                           : "removed"},
                  {"volumes", service.volumes},
                  {"inside_paths", service.inside_paths},
                  {"outside_paths", service.outside_paths},
                  {"external_volumes", service.external_volumes},
                  {"driver_volumes", service.driver_volumes}});
    json["services"][name] = std::move(entry);
  }
  for (const auto& [name, image] : record.other_images)
    json["other_images"][name] = image_record_json(image);
  for (const auto& [name, network] : record.networks)
    json["networks"][name] = JsonTree::parse(network);
  for (const auto& [name, network] : record.fixed_networks)
    json["fixed_networks"][name] = JsonTree::parse(network);
  return json;
}

}  // namespace

bool ProjectRecord::is_up() const {
  return std::ranges::count(services | std::views::values, Wish::up, &ServiceRecord::wish) != 0;
}

std::vector<ImageRecord> ProjectRecord::images() const {
  std::vector<ImageRecord> all;
  for (const auto& [key, service] : services) {
    if (!service.image.name.empty()) all.push_back(service.image);
  }
  std::ranges::copy(other_images | std::views::values, std::back_inserter(all));
  return all;
}

std::string ProjectRecord::unreplicated() const {
  std::set<std::string> all;
  for (const auto& [key, service] : services) {
    all.insert(service.outside_paths.begin(), service.outside_paths.end());
    for (const auto* const names : {&service.external_volumes, &service.driver_volumes}) {
      for (const std::string& each : *names) all.insert("the Docker volume " + each);
    }
  }
  for (const ImageRecord& image : images()) {
    if (image.digest.empty()) all.insert("the image " + image.name);
  }
  return fmt::format("{}", fmt::join(all, ", "));
}

Result<VolumeRecord> VolumeRecord::parse(const std::string& text) {
  if (text.empty()) return VolumeRecord();
  const JsonTree json = JsonTree::parse(text, nullptr, false);
  if (json_number(json, "format") != kProjectRecordFormat ||
      !json_field(json, "services").is_object()) {
    return fail(ErrorCode::corrupt,
                std::string(kProjectRecordName) +
                    " is damaged, or of a later release. If you delete it, a project at the top "
                    "starts with the images that this machine has. Start any others yourself.");
  }
  VolumeRecord record{.processor = json_text(json, "processor")};
  for (const auto& [name, key] : json_field(json, "top_volumes").items()) {
    if (key.is_string() && is_path_in_volume(key)) record.top_volumes[name] = key;
  }
  if (!json_text(json, "name").empty()) record.projects[kTopPath] = project_record_in(json);
  for (const auto& [path, project] : json_field(json, "projects").items()) {
    if (is_path_in_volume(path)) record.projects[path] = project_record_in(project);
  }
  return record;
}

std::string VolumeRecord::text() const {
  JsonTree json{{"format", kProjectRecordFormat},
                {"processor", processor},
                {"top_volumes", top_volumes},
                {"services", JsonTree::object()}};
  for (const auto& [path, project] : projects) {
    if (path == kTopPath) {
      json.update(project_record_json(project));
    } else {
      json["projects"][path] = project_record_json(project);
    }
  }
  return json.dump(2, ' ', false, JsonTree::error_handler_t::replace) + '\n';
}

void VolumeRecord::put(const std::string& path, ProjectRecord project) {
  for (const auto& volume : path == kTopPath ? project.bound_volumes : decltype(top_volumes)()) {
    std::erase_if(top_volumes, [&](const auto& each) { return each.second == volume.second; });
    top_volumes[volume.first] = volume.second;
  }
  projects[path] = std::move(project);
}

std::string processor_of_machine() {
  utsname system{};
  ::uname(&system);
  return system.machine;
}

bool is_path_in_volume(const std::string& path) {
  const std::filesystem::path parts = path;
  return parts.is_relative() && parts.has_filename() && parts.lexically_normal() == parts &&
         *parts.begin() != "..";
}

std::string about_project(const std::string& path, const std::string& text) {
  return path == kTopPath || text.empty() ? text : "Project " + path + ": " + text;
}

}  // namespace quorate::volume
