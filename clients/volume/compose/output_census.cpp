#include "clients/volume/compose/output_census.hpp"

#include <algorithm>
#include <ranges>
#include <tuple>

namespace quorate::volume {
namespace {

// By their indexes.
Result<std::map<int, NetworkLink>> list_ports() {
  const Result<std::vector<NetworkLink>> links = list_links();
  if (!links) return fail(links);
  std::map<int, NetworkLink> ports;
  for (const NetworkLink& each : *links) {
    if (each.is_port()) ports[each.index] = each;
  }
  return ports;
}

// Any other, such as a tunnel, sends through one of the container's own.
bool leads_out_of_container(const NetworkLink& interface) {
  return interface.peer_network || (interface.kind.empty() && interface.name != "lo");
}

}  // namespace

Result<void> CensusTaker::examine(const std::string& id, const MarkedContainer& marked) {
  const auto former = examined_.find(id);
  const bool is_new = former == examined_.end();
  if (!is_new && former->second.mark == marked.mark) return {};
  const Result<std::vector<Container>> inspected = inspect_containers(std::vector{marked.listed});
  if (!inspected) return fail(inspected);
  if (inspected->empty()) return {};
  const Container& container = inspected->front();
  ContainerOutput output = is_new ? ContainerOutput() : former->second.output;
  if (is_new && container.is_service()) {
    const Result<ContainerMounts> mounts = examine_mounts(container.mounts, top_);
    const Result<std::string> network = way_out_by_networks(container.networks);
    if (!mounts || !network) return mounts ? fail(network) : fail(mounts);
    output = {.service = container.service,
              .way_out = !container.way_out.empty()
                             ? container.way_out
                             : (network->empty() ? mounts->way_out : *network),
              .mounts = mounts->inside};
  }
  output.is_terminal = container.is_one_off && (container.is_running || !container.has_started);
  if (!is_new && former->second.container.process != container.process) output.run = nullptr;
  examined_[id] = {.mark = marked.mark, .container = container, .output = std::move(output)};
  return {};
}

// A container that is starting has a process and its ports before Docker says so.
Result<std::map<std::string, std::vector<NetworkLink>>> CensusTaker::list_interfaces(
    const std::map<std::string, std::filesystem::path>& cgroups) {
  std::map<std::string, std::vector<NetworkLink>> all;
  for (const auto& [id, cgroup] : cgroups) {
    const Container& container = examined_.at(id).container;
    if (!container.network_owner.empty()) continue;
    const std::set<pid_t> processes = processes_in(cgroup);
    if (processes.empty() && !is_in_container(container.process, {id})) continue;
    const bool has_first = processes.empty() || processes.contains(container.process);
    Result<std::vector<NetworkLink>> links;
    const Result<void> entered = in_network_of(has_first ? container.process : *processes.begin(),
                                               [&links] { links = list_links(); });
    if (!entered || !links) return entered ? fail(links) : fail(entered);
    if (!links->empty()) all[id] = std::move(*links);
  }
  return all;
}

void CensusTaker::match_ports(Examined& each, const std::vector<NetworkLink>& interfaces,
                              const std::map<int, NetworkLink>& ports) {
  const int was_odd = std::exchange(each.odd_interface, 0);
  for (const NetworkLink& inner : interfaces | std::views::filter(leads_out_of_container)) {
    const auto port = ports.find(inner.peer);
    if (inner.kind == "veth" && port != ports.end() && port->second.peer == inner.index) {
      roles_.own[port->first] = inner.address;
      each.output.ports.insert(port->first);
    } else if (inner.kind == "veth" && inner.index != was_odd) {
      // Docker may be removing it.
      each.odd_interface = inner.index;
      is_unfinished_ = true;
    } else if (each.output.way_out.empty()) {
      each.output.way_out = "has the interface " + inner.name + ", which leads past all bridges";
    }
  }
}

// A port is foreign if it was there before the containers were searched, and none has it.
void CensusTaker::sort_other_ports(const std::map<int, NetworkLink>& before,
                                   const std::map<int, NetworkLink>& ports, bool knows_all) {
  std::erase_if(roles_.own, [&](const auto& each) { return !ports.contains(each.first); });
  std::erase_if(roles_.foreign,
                [&](int port) { return !ports.contains(port) || roles_.own.contains(port); });
  std::set<std::optional<int>> own_networks{std::nullopt};
  for (const int port : roles_.own | std::views::keys)
    own_networks.insert(ports.at(port).peer_network);
  for (const auto& [index, port] : before) {
    if (knows_all && ports.contains(index) && !roles_.own.contains(index) &&
        !own_networks.contains(port.peer_network))
      roles_.foreign.insert(index);
  }
}

OutputCensus CensusTaker::begin() {
  for (const auto& [index, port] : list_ports().value_or(std::map<int, NetworkLink>()))
    roles_.foreign.insert(index);
  return {.roles = roles_};
}

Result<OutputCensus> CensusTaker::take() {
  const Result<std::map<int, NetworkLink>> before = list_ports();
  if (!before) return fail(before);
  // The events may lag behind. Without Docker, no container is new.
  if (std::ranges::any_of(*before, [this](const auto& each) {
        return each.second.peer_network && !roles_.own.contains(each.first) &&
               !roles_.foreign.contains(each.first);
      }))
    std::ignore = watch_.list();
  const std::map<std::string, MarkedContainer> known = watch_.known_with_marks();
  std::erase_if(examined_, [&](const auto& each) { return !known.contains(each.first); });
  marks_.clear();
  is_unfinished_ = false;
  bool knows_all = true;
  for (const auto& [id, marked] : known) {
    marks_[id] = marked.mark;
    if (examine(id, marked)) continue;
    is_unfinished_ = true;
    knows_all = knows_all && examined_.contains(id);
  }
  const auto ids = examined_ | std::views::keys;
  const std::map<std::string, std::filesystem::path> cgroups =
      find_cgroups({ids.begin(), ids.end()});
  const auto interfaces = list_interfaces(cgroups);
  const Result<std::map<int, NetworkLink>> ports = list_ports();
  if (!interfaces || !ports) return interfaces ? fail(ports) : fail(interfaces);
  OutputCensus census;
  for (auto& [id, each] : examined_) {
    const std::string& shared = each.container.network_owner;
    const auto listed = interfaces->find(shared.empty() ? id : shared);
    if (listed != interfaces->end() && shared.empty()) match_ports(each, listed->second, *ports);
    ContainerOutput& output = each.output;
    std::erase_if(output.ports, [&](int port) { return !ports->contains(port); });
    output.path = known.at(id).path;
    if (!shared.empty() && (!known.contains(shared) || known.at(shared).path != output.path) &&
        each.container.is_running && output.way_out.empty())
      output.way_out = "shares the network of a container outside its project";
    if (!output.run && each.container.process > 0 && cgroups.contains(id) &&
        listed != interfaces->end() && each.odd_interface == 0)
      output.run = std::make_shared<ContainerTerminals>(cgroups.at(id), each.container.process);
    census.containers[id] = output;
  }
  sort_other_ports(*before, *ports, knows_all);
  census.roles = roles_;
  return census;
}

}  // namespace quorate::volume
