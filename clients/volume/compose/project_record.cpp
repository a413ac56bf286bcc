#include "clients/volume/compose/project_record.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "clients/volume/compose/docker_api.hpp"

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

}  // namespace

Result<ProjectRecord> ProjectRecord::parse(const std::string& text) {
  if (text.empty()) return ProjectRecord();
  const JsonTree json = JsonTree::parse(text, nullptr, false);
  if (json_number(json, "format") != kProjectRecordFormat ||
      !json_field(json, "services").is_object()) {
    return fail(ErrorCode::corrupt,
                std::string(kProjectRecordName) +
                    " is damaged, or of a later release. If you delete it, the project starts with "
                    "the images that this machine has.");
  }
  ProjectRecord record{.name = json_text(json, "name")};
  for (const auto& [name, service] : json["services"].items()) {
    record.services[name] = {.image = json_text(service, "image"),
                             .digest = json_text(service, "digest"),
                             .is_built = json_field(service, "is_built") == true,
                             .volumes = json_texts(service, "volumes"),
                             .outside_paths = json_texts(service, "outside_paths"),
                             .external_volumes = json_texts(service, "external_volumes"),
                             .driver_volumes = json_texts(service, "driver_volumes")};
  }
  return record;
}

std::string ProjectRecord::text() const {
  JsonTree json{{"format", kProjectRecordFormat}, {"name", name}, {"services", JsonTree::object()}};
  for (const auto& [key, service] : services) {
    json["services"][key] = {{"image", service.image},
                             {"digest", service.digest},
                             {"is_built", service.is_built},
                             {"volumes", service.volumes},
                             {"outside_paths", service.outside_paths},
                             {"external_volumes", service.external_volumes},
                             {"driver_volumes", service.driver_volumes}};
  }
  return json.dump(2, ' ', false, JsonTree::error_handler_t::replace) + '\n';
}

std::set<std::string> ProjectRecord::volumes() const {
  std::set<std::string> all;
  for (const auto& [key, service] : services)
    all.insert(service.volumes.begin(), service.volumes.end());
  return all;
}

std::string ProjectRecord::unreplicated() const {
  std::set<std::string> all;
  for (const auto& [key, service] : services) {
    all.insert(service.outside_paths.begin(), service.outside_paths.end());
    for (const auto* const names : {&service.external_volumes, &service.driver_volumes}) {
      for (const std::string& each : *names) all.insert("the Docker volume " + each);
    }
    if (service.digest.empty()) all.insert("the image " + service.image);
  }
  return fmt::format("{}", fmt::join(all, ", "));
}

}  // namespace quorate::volume
