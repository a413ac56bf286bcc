#include "clients/volume/compose/shared_networks.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "base/util/checked_mutex.hpp"
#include "clients/cpp/api_client.hpp"
#include "clients/fuse/kernel_mounts.hpp"
#include "clients/volume/copy/path_kinds.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::seconds kNetworkCreationTime{60};

// Docker also finds a network by the beginning of its id.
Result<JsonTree> inspect_network(const std::string& name) {
  Result<JsonTree> network = ask_docker({.path = "/networks/" + url_encoded(name)});
  if (!network || json_text(*network, "Name") == name) return network;
  return fail(ErrorCode::not_found, "There is no network " + name + ".");
}

Result<JsonTree> create_network(const JsonTree& body) {
  return ask_docker(
      {.method = "POST", .path = "/networks/create", .body = body, .time = kNetworkCreationTime});
}

}  // namespace

void record_networks(const ProjectDefinition& project, ProjectRecord& record) {
  std::erase_if(record.networks,
                [&](const auto& each) { return !project.external_networks.contains(each.first); });
  for (const std::string& name : project.external_networks) {
    const Result<JsonTree> network = inspect_network(name);
    if (!network) continue;
    record.networks.erase(name);
    if (json_text(*network, "Driver") != "bridge" || name == "bridge") continue;
    JsonTree body{{"CheckDuplicate", true}};
    for (const char* field :
         {"Name", "Driver", "EnableIPv6", "IPAM", "Internal", "Attachable", "Options", "Labels"})
      body[field] = json_field(*network, field);
    // With its other labels, a project that defines the network still takes it for its own.
    if (body["Labels"].is_object()) body["Labels"].erase("com.docker.compose.config-hash");
    record.networks[name] = to_text(body);
  }
}

Result<void> provide_networks(const ProjectRecord& record) {
  // Docker 20.10 would create two networks of one name.
  static Mutex creating;
  const MutexLock lock(creating);
  for (const auto& [name, text] : record.networks) {
    const Result<JsonTree> present = inspect_network(name);
    if (present) continue;
    if (present.error().code != ErrorCode::not_found) return fail(present);
    JsonTree body = JsonTree::parse(text);
    Result<JsonTree> created = create_network(body);
    if (!created && created.error().code != ErrorCode::node_unavailable && body.is_object()) {
      spdlog::warn("The network {} gets another subnet here. {}", name, created.error().message);
      body.erase("IPAM");
      created = create_network(body);
    }
    if (!created)
      return fail(created.error().code,
                  "Cannot create the network " + name + ". " + created.error().message);
    spdlog::info("Created the network {}.", name);
  }
  return {};
}

std::string describe_divided_network(const VolumeRecord& record, const std::filesystem::path& top) {
  std::vector<fuse::MountedFileSystem> others = fuse::list_mounted();
  std::erase_if(others,
                [&](const auto& each) { return !each.is_of_quorate || each.directory == top; });
  if (others.empty()) return {};
  for (const ListedContainer& each : list_containers().value_or(std::vector<ListedContainer>())) {
    const auto other = std::ranges::find_if(others, [&](const auto& mount) {
      return is_within(each.project_directory, mount.directory);
    });
    if (!each.is_running || other == others.end()) continue;
    for (const auto& [path, project] : record.projects) {
      for (const std::string& name : each.networks) {
        if (!project.networks.contains(name)) continue;
        return "The network " + name + " also has a project of the volume on " +
               other->directory.string() +
               ", which may fail over to another machine. Put both projects below one directory, "
               "and make that one volume.";
      }
    }
  }
  return {};
}

}  // namespace quorate::volume
