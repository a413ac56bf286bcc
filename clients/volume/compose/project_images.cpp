#include "clients/volume/compose/project_images.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "clients/cpp/api_client.hpp"
#include "clients/volume/compose/containers.hpp"

namespace quorate::volume {
namespace {

struct ImageName {
  // Docker omits the parts that it assumes.
  explicit ImageName(const std::string& whole) : repository(whole.substr(0, whole.find('@'))) {
    // A colon before the last slash begins a port.
    if (const std::size_t last = repository.find_last_of(":/");
        last != std::string::npos && repository[last] == ':') {
      tag = repository.substr(last + 1);
      repository.resize(last);
    }
    for (const std::string_view usual : {"index.docker.io/", "docker.io/", "library/"}) {
      if (repository.starts_with(usual)) repository.erase(0, usual.size());
    }
  }
  bool operator==(const ImageName&) const = default;

  std::string repository;
  std::string tag = "latest";
};

// Returns the image's id.
Result<std::string> have_image(const ProjectDirectory& directory, const std::string& digest) {
  Result<JsonTree> image = inspect_image(digest);
  if (!image && image.error().code == ErrorCode::not_found) {
    spdlog::info("Pulling {}", digest);
    if (auto pulled = directory.pull(digest); !pulled) return fail(pulled);
    image = inspect_image(digest);
  }
  if (!image) return fail(image);
  return json_text(*image, "Id");
}

Result<bool> is_tag_used_elsewhere(const std::string& name, const std::string& project) {
  const Result<std::vector<Container>> others = inspect_containers(
      list_containers(), [&](const auto& each) { return each.project != project; });
  if (!others) return fail(others);
  return std::ranges::any_of(*others, [&name](const Container& each) {
    return !each.image.contains('@') && ImageName(each.image) == ImageName(name);
  });
}

// Returns whether the tag now stands for the image.
Result<bool> try_to_tag(const std::string& name, const std::string& id,
                        const std::string& project) {
  const Result<JsonTree> tagged = inspect_image(name);
  if (tagged && json_text(*tagged, "Id") == id) return true;
  if (!tagged && tagged.error().code != ErrorCode::not_found) return fail(tagged);
  const Result<bool> is_used = is_tag_used_elsewhere(name, project);
  if (!is_used) return is_used;
  if (*is_used) return false;
  const ImageName parts(name);
  const Result<JsonTree> done =
      ask_docker({.method = "POST",
                  .path = "/images/" + id + "/tag?repo=" + url_encoded(parts.repository) +
                          "&tag=" + url_encoded(parts.tag)});
  if (!done) return fail(done);
  return true;
}

}  // namespace

Result<JsonTree> inspect_image(const std::string& image) {
  return ask_docker({.path = "/images/" + url_encoded(image) + "/json"});
}

Result<ServiceRecord> record_image(const std::string& project, const std::string& name,
                                   const std::string& id, bool may_be_built) {
  const Result<JsonTree> image = inspect_image(id);
  if (!image) return fail(image);
  const JsonTree& labels = json_field(json_field(*image, "Config"), "Labels");
  ServiceRecord record{.image = name, .is_built = json_text(labels, kProjectLabel) == project};
  if (name.contains('@')) record.digest = name;
  for (const JsonTree& each : json_field(*image, "RepoDigests")) {
    if (!record.digest.empty() || record.is_built || !each.is_string()) break;
    if (ImageName(each.get<std::string>()).repository == ImageName(name).repository)
      record.digest = each.get<std::string>();
  }
  // Not every builder sets the label.
  record.is_built |= may_be_built && record.digest.empty();
  return record;
}

Result<void> build_images(const ProjectDirectory& directory, const ProjectDefinition& definition,
                          const ProjectRecord& record) {
  std::vector<std::string> words{"build", "--"};
  const std::size_t fixed_words = words.size();
  for (const auto& [key, service] : definition.services) {
    const auto found = record.services.find(key);
    if (service.has_build && found != record.services.end() && found->second.is_built)
      words.push_back(key);
  }
  if (words.size() == fixed_words) return {};
  spdlog::info("Building the project's images.");
  return directory.compose(std::move(words), {});
}

Result<std::string> provide_images(const ProjectDirectory& directory,
                                   const ProjectDefinition& definition,
                                   const ProjectRecord& record) {
  JsonTree pinned = definition.whole;
  // Two services may run different versions of one tag.
  std::map<std::string, std::string> tagged_ids;
  for (const auto& [key, service] : definition.services) {
    const auto found = record.services.find(key);
    // Otherwise, the user has named another image since.
    if (found == record.services.end() || found->second.image != service.image) continue;
    const std::string& digest = found->second.digest;
    if (digest.empty() || service.image.contains('@')) continue;
    const Result<std::string> id = have_image(directory, digest);
    if (!id) return id;
    const bool is_free = tagged_ids.try_emplace(service.image, *id).first->second == *id;
    const Result<bool> is_tagged =
        is_free ? try_to_tag(service.image, *id, definition.name) : false;
    if (!is_tagged) return fail(is_tagged);
    if (*is_tagged) continue;
    spdlog::warn(
        "Another container uses {} for a different image, so {} runs {}. Your own `docker compose "
        "up` here would change to that other image.",
        service.image, key, digest);
    pinned["services"][key]["image"] = digest;
  }
  return pinned == definition.whole ? std::string() : to_text(pinned);
}

}  // namespace quorate::volume
