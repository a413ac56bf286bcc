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

Result<void> remove_network(const JsonTree& network) {
  return tell_docker({.method = "DELETE",
                      .path = "/networks/" + json_text(network, "Id"),
                      .time = kNetworkCreationTime});
}

void record_bridges(const std::set<std::string>& names,
                    std::map<std::string, std::string>& requests) {
  std::erase_if(requests, [&](const auto& each) { return !names.contains(each.first); });
  for (const std::string& name : names) {
    const Result<JsonTree> network = inspect_network(name);
    if (!network) continue;
    requests.erase(name);
    if (json_text(*network, "Driver") != "bridge" || name == "bridge") continue;
    JsonTree body{{"CheckDuplicate", true}};
    for (const char* field :
         {"Name", "Driver", "EnableIPv6", "IPAM", "Internal", "Attachable", "Options", "Labels"})
      body[field] = json_field(*network, field);
    // With its other labels, a project that defines the network still takes it for its own.
    if (body["Labels"].is_object()) body["Labels"].erase("com.docker.compose.config-hash");
    requests[name] = to_text(body);
  }
}

std::set<std::string> subnets_of(const JsonTree& network) {
  std::set<std::string> subnets;
  for (const JsonTree& each : json_field(json_field(network, "IPAM"), "Config"))
    subnets.insert(json_text(each, "Subnet"));
  return subnets;
}

// Compose creates them again. Docker refuses while a container runs on one.
void remove_free_networks(const VolumeRecord& volume) {
  for (const JsonTree& network : ask_docker({.path = "/networks"}).value_or(JsonTree())) {
    const auto is_own = [&](const auto& each) {
      return each.second.name == json_text(json_field(network, "Labels"), kProjectLabel) &&
             !each.second.fixed_networks.contains(json_text(network, "Name"));
    };
    if (std::ranges::any_of(volume.projects, is_own)) std::ignore = remove_network(network);
  }
}

}  // namespace

void record_networks(const ProjectDefinition& project, ProjectRecord& record) {
  record_bridges(project.external_networks, record.networks);
  std::set<std::string> fixed;
  for (const JsonTree& network : json_field(project.whole, "networks")) {
    if (!json_field(json_field(network, "ipam"), "config").empty())
      fixed.insert(json_text(network, "name"));
  }
  record_bridges(fixed, record.fixed_networks);
}

Result<void> provide_fixed_networks(const ProjectRecord& record, const VolumeRecord& volume) {
  for (const auto& [name, text] : record.fixed_networks) {
    const JsonTree body = JsonTree::parse(text);
    if (const Result<JsonTree> present = inspect_network(name)) {
      const bool is_own = json_text(json_field(*present, "Labels"), kProjectLabel) == record.name;
      if (!is_own || subnets_of(*present) == subnets_of(body) || !remove_network(*present))
        continue;
    }
    if (create_network(body)) continue;
    remove_free_networks(volume);
    if (const Result<JsonTree> created = create_network(body); !created)
      return fail(created.error().code,
                  "Cannot create the network " + name + ". " + created.error().message);
  }
  return {};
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
