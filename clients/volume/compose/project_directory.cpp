#include "clients/volume/compose/project_directory.hpp"

#include <pwd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <sstream>

#include "base/util/ascii.hpp"
#include "clients/child/child_program.hpp"
#include "clients/volume/compose/docker_programs.hpp"

namespace quorate::volume {
namespace {

// It may pull or build images, or wait for a service to finish.
constexpr std::chrono::hours kMaxComposeTime{1};
constexpr const char* kRunInDirectory = R"(
cd "$0" 2>/dev/null || { echo "The directory $0 is gone." >&2; exit 1; }
exec "$@")";
// Without such a file, Compose would take one from a directory above.
constexpr const char* kFindDefinition = R"(
for name; do
  [ ! -e "$name" ] || exit 0
done
grep -qs COMPOSE_FILE .env && exit
echo "There is no compose.yaml in $PWD." >&2
exit 1)";
// Prints the names of the files that Compose reads by default.
constexpr const char* kListDefaultFiles = R"(
first() { for name; do [ ! -e "$name" ] || { printf '%s:' "$name"; return; }; done; }
first "$@"
first compose.override.yml compose.override.yaml docker-compose.override.yml docker-compose.override.yaml)";
// A definition that shows what .env says about the files.
constexpr const char* kShowNamedFiles = R"({"services": {"files": {"image": "none", "labels":
  {"named": "${COMPOSE_FILE:-}", "separator": "${COMPOSE_PATH_SEPARATOR:-:}"}}}})";

std::vector<ContainerMount> mounts_defined_in(const JsonTree& service, const JsonTree& project) {
  std::vector<ContainerMount> mounts;
  const auto top_entry = [&project](const char* section, const JsonTree& mount) {
    return json_field(json_field(project, section), json_text(mount, "source").c_str());
  };
  for (const JsonTree& each : json_field(service, "volumes")) {
    const std::string type = json_text(each, "type");
    ContainerMount mount{
        .volume = type == "volume" ? json_text(top_entry("volumes", each), "name") : "",
        .source = type == "bind" ? unescaped_dollars(json_text(each, "source")) : "",
        .destination = unescaped_dollars(json_text(each, "target")),
        .is_writable = json_field(each, "read_only") != true};
    if (!mount.volume.empty() || !mount.source.empty()) mounts.push_back(std::move(mount));
  }
  for (const auto& [section, base] : {std::pair("secrets", "/run/secrets"), {"configs", "/"}}) {
    for (const JsonTree& each : json_field(service, section)) {
      const std::string file = json_text(top_entry(section, each), "file");
      const std::string target = json_text(each, each.contains("target") ? "target" : "source");
      if (file.empty()) continue;
      mounts.push_back({.volume = {},
                        .source = unescaped_dollars(file),
                        .destination = std::filesystem::path(base) / target,
                        .is_writable = false});
    }
  }
  return mounts;
}

ServiceDefinition service_definition_in(const JsonTree& json, const JsonTree& project) {
  ServiceDefinition service;
  service.mounts = mounts_defined_in(json, project);
  service.image = json_text(json, "image");
  service.platform = json_text(json, "platform");
  service.has_build = !json_field(json, "build").is_null();
  for (const JsonTree& mount : json_field(json, "volumes")) {
    const std::string type = json_text(mount, "type");
    const std::string source = json_text(mount, "source");
    service.targets.insert(json_text(mount, "target"));
    if (type == "bind") service.bound_paths.insert(source);
    if (type == "volume" && source.empty())
      service.anonymous_targets.insert(json_text(mount, "target"));
  }
  for (const JsonTree& mount : json_field(json, "tmpfs")) {
    const std::string text = mount.is_string() ? mount.get<std::string>() : "";
    service.targets.insert(text.substr(0, text.find(':')));
  }
  return service;
}

void add_other_needs(ProjectDefinition& project) {
  for (const JsonTree& service : json_field(project.whole, "services")) {
    for (const JsonTree& mount : json_field(service, "volumes")) {
      if (json_text(mount, "type") == "image")
        project.other_images.insert(json_text(mount, "source"));
    }
    for (const JsonTree& hook : json_field(service, "pre_start"))
      project.other_images.insert(json_text(hook, "image"));
  }
  project.other_images.erase("");
  for (const JsonTree& network : json_field(project.whole, "networks")) {
    if (json_field(network, "external") == true)
      project.external_networks.insert(json_text(network, "name"));
  }
}

std::vector<std::string> with_file_names(const char* script) {
  std::vector<std::string> words{"sh", "-c", script, "sh"};
  words.insert(words.end(), kComposeFileNames.begin(), kComposeFileNames.end());
  return words;
}

bool has_profiles(const JsonTree& definition) {
  return std::ranges::any_of(json_field(definition, "services"), [](const JsonTree& service) {
    return !json_field(service, "profiles").empty();
  });
}

bool is_kept_by_docker(const JsonTree& volume) {
  const std::string driver = json_text(volume, "driver");
  return json_field(volume, "external") != true && (driver.empty() || driver == "local") &&
         json_field(volume, "driver_opts").empty();
}

}  // namespace

std::string unescaped_dollars(std::string text) {
  for (std::size_t at = text.find("$$"); at != std::string::npos; at = text.find("$$", at + 1))
    text.erase(at, 1);
  return text;
}

std::string normal_path_text(const std::filesystem::path& path) {
  return (path / "").lexically_normal().parent_path();
}

bool is_name_of_docker_volume(const std::string& name) {
  return !name.empty() && is_letter_or_digit(name.front()) &&
         std::ranges::all_of(name, [](char each) {
           return is_letter_or_digit(each) || each == '_' || each == '.' || each == '-';
         });
}

std::filesystem::path home_of_root() {
  constexpr std::size_t kMaxEntryBytes = 4'096;
  std::array<char, kMaxEntryBytes> buffer{};
  passwd entry{};
  passwd* found = nullptr;
  ::getpwuid_r(0, &entry, buffer.data(), buffer.size(), &found);
  return found != nullptr ? entry.pw_dir : "/root";
}

ProjectDirectory ProjectDirectory::at(const std::string& relative) const {
  ProjectDirectory copy = *this;
  copy.path_ = normal_path_text(top_ / relative);
  return copy;
}

ProjectDirectory ProjectDirectory::unless(std::function<bool()> is_unwanted) const {
  ProjectDirectory copy = *this;
  copy.is_unwanted_ = std::move(is_unwanted);
  return copy;
}

ProjectDirectory ProjectDirectory::as_in_service() const {
  ProjectDirectory copy = *this;
  copy.environment_ = {"-i", "HOME=" + home_of_root().string(), "USER=root", "LOGNAME=root"};
  // These find Docker and Compose, or are the same for the whole machine.
  for (const char* name : {"PATH", "DOCKER_CONFIG", "LANG"}) {
    if (const char* const value = std::getenv(name))
      copy.environment_.push_back(std::string(name) + "=" + value);
  }
  return copy;
}

ProjectDirectory ProjectDirectory::with_variable(std::string assignment) const {
  ProjectDirectory copy = *this;
  copy.environment_.push_back(std::move(assignment));
  return copy;
}

Result<std::string> ProjectDirectory::run(std::vector<std::string> words,
                                          const std::string& input) const {
  words.insert(words.begin(), {"sh", "-c", kRunInDirectory, path_});
  if (!environment_.empty()) {
    words.insert(words.begin(), environment_.begin(), environment_.end());
    words.insert(words.begin(), "env");
  }
  return child::run_program({.words = std::move(words),
                             .input = input,
                             .time = kMaxComposeTime,
                             .is_unwanted = is_unwanted_});
}

Result<JsonTree> ProjectDirectory::resolve(std::vector<std::string> words,
                                           const std::vector<std::string>& arguments) const {
  words.insert(words.end(), {"config", "--format", "json"});
  words.insert(words.end(), arguments.begin(), arguments.end());
  const Result<std::string> printed = run(docker_command(std::move(words)));
  if (!printed) return fail(printed);
  return JsonTree::parse(*printed, nullptr, false);
}

Result<void> ProjectDirectory::find_definition() const {
  const Result<std::string> found = run(with_file_names(kFindDefinition));
  return found ? Result<void>() : fail(found);
}

Result<ProjectDefinition> ProjectDirectory::load_definition() const {
  if (auto found = find_definition(); !found) return fail(found);
  // A service of an inactive profile may be run at any time, and needs its volumes too. Compose may
  // fail to resolve it, and then cannot run it either.
  const Result<JsonTree> all = resolve({"compose", "--profile", "*"});
  Result<JsonTree> active = all && !has_profiles(*all) ? all : resolve({"compose"});
  if (!active) return fail(active);
  ProjectDefinition project;
  project.whole = std::move(*active);
  project.name = json_text(project.whole, "name");
  for (const auto& [name, service] : json_field(project.whole, "services").items())
    project.services[name] = service_definition_in(service, project.whole);
  const JsonTree& widest = all ? *all : project.whole;
  for (const auto& [name, service] : json_field(widest, "services").items())
    project.all_services[name] = service_definition_in(service, widest);
  add_other_needs(project);
  if (project.name.empty() || project.services.empty())
    return fail(ErrorCode::io_error,
                "`docker compose config` shows no service in " + path_.string() + ".");
  for (const auto& [key, volume] : json_field(widest, "volumes").items()) {
    if (!is_kept_by_docker(volume)) continue;
    // It becomes the name of a directory.
    if (key.contains('/') || key == "." || key == ".." ||
        !is_name_of_docker_volume(json_text(volume, "name")))
      return fail(ErrorCode::io_error, "The volume " + key + " cannot be replicated. Rename it.");
    project.volumes[json_text(volume, "name")] = key;
  }
  return project;
}

// Compose takes a further file only together with all others, and does not tell which those are. So
// it must confirm that the list gives the same project.
Result<std::vector<std::string>> ProjectDirectory::file_arguments() const {
  const Result<std::string> printed = run(
      docker_command({"compose", "--file", "-", "config", "--format", "json"}), kShowNamedFiles);
  if (!printed) return fail(printed);
  const JsonTree shown = JsonTree::parse(*printed, nullptr, false);
  const JsonTree& labels = json_field(json_field(json_field(shown, "services"), "files"), "labels");
  const std::string named = unescaped_dollars(json_text(labels, "named"));
  std::istringstream list(named.empty() ? run(with_file_names(kListDefaultFiles)).value_or("")
                                        : named);
  const char separator = named.empty() ? ':' : json_text(labels, "separator").c_str()[0];
  std::vector<std::string> words{"compose"};
  for (std::string file; std::getline(list, file, separator);)
    words.insert(words.end(), {"--file", file});
  const Result<JsonTree> usual = resolve({"compose"});
  const Result<JsonTree> listed = usual ? resolve(words) : usual;
  if (!listed) return fail(listed);
  if (*listed == *usual) return words;
  return fail(ErrorCode::io_error,
              "Cannot tell which files Compose reads. Name them in COMPOSE_FILE in .env.");
}

Result<void> ProjectDirectory::compose(const std::vector<std::string>& words,
                                       const PinnedImages& pins) const {
  Result<std::vector<std::string>> all = std::vector<std::string>{"compose"};
  JsonTree override;
  if (!pins.empty()) {
    all = file_arguments();
    if (!all) return fail(all);
    all->insert(all->end(), {"--file", "-"});
    for (const auto& [service, image] : pins) override["services"][service]["image"] = image;
  }
  all->insert(all->end(), {"--progress", "quiet"});
  all->insert(all->end(), words.begin(), words.end());
  const Result<std::string> done =
      run(docker_command(std::move(*all)), pins.empty() ? "" : to_text(override));
  return done ? Result<void>() : fail(done);
}

// Without the definition, Compose knows the project by its containers' labels.
Result<void> ProjectDirectory::stop(const std::string& project, bool is_defined) const {
  if (is_defined && compose({"stop"})) return {};
  return ProjectDirectory("/").unless(is_unwanted_).compose({"--project-name", project, "stop"});
}

Result<void> ProjectDirectory::pull(const std::string& image, const std::string& platform,
                                    std::chrono::seconds time) const {
  std::vector<std::string> words = docker_command({"pull", "--quiet"});
  if (!platform.empty()) words.insert(words.end(), {"--platform", platform});
  words.insert(words.end(), {"--", image});
  const Result<std::string> pulled =
      child::run_program({.words = std::move(words), .time = time, .is_unwanted = is_unwanted_});
  if (pulled) return {};
  return fail(ErrorCode::io_error, "Cannot pull " + image + ": " + pulled.error().message);
}

Result<std::string> ProjectDirectory::read_file(const std::string& name) const {
  return run({"sh", "-c", R"([ ! -e "$0" ] || cat "$0")", name});
}

Result<void> ProjectDirectory::replace_file(const std::string& name,
                                            const std::string& text) const {
  const Result<std::string> replaced =
      run({"sh", "-c", R"(rm -f "$0.new" && cat >"$0.new" && mv -T "$0.new" "$0")", name}, text);
  return replaced ? Result<void>() : fail(replaced);
}

Result<void> ProjectDirectory::create_private_directory(const std::string& name) const {
  const Result<std::string> created = run({"sh", "-c", R"(mkdir -p -m 700 "$0")", name});
  return created ? Result<void>() : fail(created);
}

}  // namespace quorate::volume
