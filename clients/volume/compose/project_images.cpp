#include "clients/volume/compose/project_images.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <tuple>

#include "clients/cpp/api_client.hpp"
#include "clients/volume/compose/container_watch.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::seconds kMaxConfirmationTime{30};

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
Result<std::string> have_image(const ProjectDirectory& directory, const ImageRecord& wanted) {
  Result<JsonTree> image = inspect_image(wanted.digest);
  if (!image && image.error().code == ErrorCode::not_found) {
    spdlog::info("Pulling {}", wanted.digest);
    if (auto pulled = directory.pull(wanted.digest, wanted.platform); !pulled) return fail(pulled);
    image = inspect_image(wanted.digest);
  }
  if (!image) return fail(image);
  return json_text(*image, "Id");
}

Result<bool> is_tag_used_elsewhere(const std::string& name, const std::filesystem::path& top) {
  const Result<std::vector<Container>> others = inspect_containers(
      list_containers(), [&](const auto& each) { return !is_defined_in(each, top); });
  if (!others) return fail(others);
  return std::ranges::any_of(*others, [&name](const Container& each) {
    return !each.image.contains('@') && ImageName(each.image) == ImageName(name);
  });
}

// Returns whether the tag now stands for the image.
Result<bool> try_to_tag(const std::string& name, const std::string& id,
                        const std::filesystem::path& top) {
  const Result<JsonTree> tagged = inspect_image(name);
  if (tagged && json_text(*tagged, "Id") == id) return true;
  if (!tagged && tagged.error().code != ErrorCode::not_found) return fail(tagged);
  const Result<bool> is_used = is_tag_used_elsewhere(name, top);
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

// The user's next `up` must not take a service back to an older image.
bool is_newest_of_tag(const ImageRecord& image, const VolumeRecord& volume) {
  for (const auto& [path, project] : volume.projects) {
    for (const ImageRecord& other : project.images()) {
      if (!other.name.contains('@') && ImageName(other.name) == ImageName(image.name) &&
          !other.digest.empty() && other.digest != image.digest &&
          std::tie(other.created, other.digest) > std::tie(image.created, image.digest))
        return false;
    }
  }
  return true;
}

// Returns whether its name now stands for it.
Result<bool> provide_image(const ProjectDirectory& directory, const ImageRecord& image,
                           const VolumeRecord& volume) {
  if (image.digest.empty() || image.name.contains('@')) return true;
  const Result<std::string> id = have_image(directory, image);
  if (!id) return fail(id);
  return is_newest_of_tag(image, volume) ? try_to_tag(image.name, *id, directory.top()) : false;
}

Result<bool> has_containerd_store() {
  const Result<JsonTree> info = ask_docker({.path = "/info"});
  if (!info) return fail(info);
  return to_text(json_field(*info, "DriverStatus")).contains("io.containerd.snapshotter");
}

bool may_be_built(const ProjectDefinition& project, const std::string& service,
                  const std::string& image) {
  const auto defined = project.all_services.find(service);
  // Compose names an image so if the definition does not.
  return (defined != project.all_services.end() && defined->second.has_build) ||
         image == project.name + "-" + service;
}

}  // namespace

Result<JsonTree> inspect_image(const std::string& image) {
  return ask_docker({.path = "/images/" + url_encoded(image) + "/json"});
}

Result<ImageRecord> record_image(const ProjectDefinition& project, const std::string& service,
                                 const std::string& name, const std::string& id,
                                 const ImageRecord& known) {
  // It was started by its digest, in place of the definition's tag.
  if (name == known.digest || (name == known.name && id == known.id)) return known;
  const Result<JsonTree> image = inspect_image(id);
  const Result<bool> is_in_containerd = image ? has_containerd_store() : fail(image);
  if (!is_in_containerd) return fail(is_in_containerd);
  const JsonTree& labels = json_field(json_field(*image, "Config"), "Labels");
  ImageRecord record{.name = name,
                     .is_built = json_text(labels, kProjectLabel) == project.name,
                     .id = json_text(*image, "Id"),
                     .created = json_text(*image, "Created")};
  if (name == known.name && record.id == known.id) return known;
  if (project.all_services.contains(service))
    record.platform = project.all_services.at(service).platform;
  const std::string repository = ImageName(name).repository;
  if (name.contains('@')) {
    record.digest = name;
  } else if (!record.is_built) {
    // That store's id is the digest, which it lists only while the image has a tag.
    if (*is_in_containerd) record.digest = repository + "@" + record.id;
    for (const JsonTree& each : json_field(*image, "RepoDigests")) {
      if (each.is_string() && (record.digest.empty() || each == known.digest) &&
          ImageName(each.get<std::string>()).repository == repository)
        record.digest = each.get<std::string>();
    }
  }
  record.is_confirmed =
      !record.digest.empty() && (!*is_in_containerd || name.contains('@') ||
                                 (known.is_confirmed && known.digest == record.digest));
  // Not every builder sets the label.
  record.is_built |= record.digest.empty() && may_be_built(project, service, name);
  return record;
}

void record_other_images(const ProjectDefinition& project, ProjectRecord& record) {
  std::map<std::string, ImageRecord> images;
  for (const std::string& name : project.other_images) {
    const ImageRecord& known = record.other_images[name];
    if (const ImageRecord found = record_image(project, "", name, name, known).value_or(known);
        !found.name.empty())
      images[name] = found;
  }
  record.other_images = std::move(images);
}

void confirm_digests(const ProjectDirectory& directory, const ProjectDefinition& project,
                     ProjectRecord& record, bool retries) {
  const auto confirm = [&](const std::string& service, ImageRecord& image) {
    if (retries && image.digest.empty() && !image.is_built && !image.id.empty())
      image = record_image(project, service, image.name, image.id, {}).value_or(image);
    if (image.digest.empty() || image.is_confirmed) return;
    image.is_confirmed =
        directory.pull(image.digest, image.platform, kMaxConfirmationTime).has_value();
    if (image.is_confirmed) return;
    image.digest.clear();
    image.is_built = may_be_built(project, service, image.name);
  };
  for (auto& [name, service] : record.services) {
    // An earlier release has recorded no id, and the service's next container brings one.
    if (!service.image.id.empty()) confirm(name, service.image);
  }
  for (auto& [name, image] : record.other_images) confirm("", image);
}

Result<void> build_images(const ProjectDirectory& directory, const ProjectDefinition& project,
                          const ProjectRecord& record) {
  std::vector<std::string> words{"build", "--"};
  const std::size_t fixed_words = words.size();
  for (const auto& [key, service] : project.all_services) {
    const auto found = record.services.find(key);
    if (service.has_build && found != record.services.end() && found->second.image.is_built &&
        found->second.wish != Wish::removed)
      words.push_back(key);
  }
  if (words.size() == fixed_words) return {};
  spdlog::info("Building the images of {}.", project.name);
  return directory.compose(words);
}

Result<PinnedImages> provide_images(const ProjectDirectory& directory,
                                    const ProjectDefinition& project, const ProjectRecord& record,
                                    const VolumeRecord& volume) {
  PinnedImages pins;
  for (const auto& [key, service] : project.all_services) {
    const auto found = record.services.find(key);
    // Otherwise, the user has named another image since.
    if (found == record.services.end() || found->second.image.name != service.image) continue;
    const Result<bool> is_tagged = provide_image(directory, found->second.image, volume);
    if (!is_tagged && found->second.wish == Wish::up) return fail(is_tagged);
    if (is_tagged.value_or(true)) continue;
    pins[key] = found->second.image.digest;
    spdlog::warn(
        "Another container uses {} for a different image, so {} runs {}. Your own `docker compose "
        "up` here would change to that other image.",
        service.image, key, pins[key]);
  }
  for (const auto& [name, image] : record.other_images) {
    if (!project.other_images.contains(name)) continue;
    if (const Result<bool> provided = provide_image(directory, image, volume); !provided)
      return fail(provided);
  }
  return pins;
}

}  // namespace quorate::volume
