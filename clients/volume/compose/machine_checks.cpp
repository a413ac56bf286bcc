#include "clients/volume/compose/machine_checks.hpp"

#include <fmt/format.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <memory>

#include "base/files/owned_descriptor.hpp"
#include "clients/volume/compose/container_watch.hpp"
#include "clients/volume/compose/docker_programs.hpp"
#include "clients/volume/compose/path_facts.hpp"
#include "clients/volume/host/path_checks.hpp"

namespace quorate::volume {
namespace {

// Returns the errno of a bind like Docker's, or 0. The socket never listens.
int try_port(const PublishedPort& port, bool is_floating) {
  const addrinfo wanted{.ai_flags = AI_NUMERICHOST,
                        .ai_family = AF_UNSPEC,
                        .ai_socktype = port.is_udp ? SOCK_DGRAM : SOCK_STREAM,
                        .ai_protocol = 0,
                        .ai_addrlen = 0,
                        .ai_addr = nullptr,
                        .ai_canonname = nullptr,
                        .ai_next = nullptr};
  addrinfo* found = nullptr;
  if (::getaddrinfo(port.address.empty() ? "0.0.0.0" : port.address.c_str(),
                    std::to_string(port.number).c_str(), &wanted, &found) != 0)
    return 0;
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> address(found, ::freeaddrinfo);
  const OwnedDescriptor probe(::socket(address->ai_family, address->ai_socktype | SOCK_CLOEXEC, 0));
  const int yes = 1;
  if (!port.is_udp) ::setsockopt(probe.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
  if (is_floating) ::setsockopt(probe.get(), IPPROTO_IP, IP_FREEBIND, &yes, sizeof(yes));
  ::setsockopt(probe.get(), IPPROTO_IPV6, IPV6_V6ONLY, &yes, sizeof(yes));
  return ::bind(probe.get(), address->ai_addr, address->ai_addrlen) == 0 ? 0 : errno;
}

void add_ports(const JsonTree& service, std::vector<PublishedPort>& ports) {
  for (const JsonTree& each : json_field(service, "ports")) {
    const std::string text = json_text(each, "published");
    PublishedPort port{.address = json_text(each, "host_ip"),
                       .is_udp = json_text(each, "protocol") == "udp"};
    // Of a range, Docker takes any that is free.
    if (!text.contains('-')) std::from_chars(text.data(), text.data() + text.size(), port.number);
    if (port.number != 0 || !port.address.empty()) ports.push_back(std::move(port));
  }
}

}  // namespace

std::unexpected<Error> machine_lacks(const std::string& what) {
  return fail(ErrorCode::precondition_failed, "This machine lacks " + what);
}

Result<std::string> describe_foreign_docker() {
  const Result<JsonTree> version = ask_docker({.path = "/version"});
  const Result<JsonTree> info = version ? ask_docker({.path = "/info"}) : version;
  if (!info) return fail(info);
  const auto refusal = [](const std::string& what) {
    return "--compose requires Docker Engine as a system service, but this machine has " + what +
           ". Install Docker Engine from your distribution or from Docker, and run the project "
           "with that.";
  };
  if (std::ranges::any_of(json_field(*version, "Components"), [](const JsonTree& each) {
        return json_text(each, "Name").starts_with("Podman");
      }))
    return refusal("Podman, whose containers cannot all be stopped when the lease ends");
  if (std::ranges::any_of(json_field(*info, "SecurityOptions"),
                          [](const JsonTree& each) { return each == "name=rootless"; }))
    return refusal("rootless Docker, which does not see the volume's mount");
  if (json_text(*info, "DockerRootDir").starts_with("/var/snap/") ||
      json_text(*info, "OperatingSystem").starts_with("Ubuntu Core"))
    return refusal("Snap's Docker, which does not see the volume's mount");
  if (json_text(*info, "OperatingSystem") == "Docker Desktop")
    return refusal("Docker Desktop, whose containers run in a virtual machine");
  return std::string();
}

Result<void> check_docker_and_compose() {
  if (const Result<std::string> foreign = describe_foreign_docker(); foreign && !foreign->empty())
    return fail(ErrorCode::precondition_failed, *foreign);
  if (auto recent = check_compose_version(); !recent) return recent;
  const Result<JsonTree> info = ask_docker({.path = "/info"});
  if (!info) return fail(info);
  find_compose_plugin();
  const std::string driver = json_text(*info, "CgroupDriver");
  if (json_text(*info, "CgroupVersion") == "2" && (driver == "systemd" || driver == "cgroupfs"))
    return {};
  return fail(
      ErrorCode::precondition_failed,
      "--compose requires a Docker that uses cgroup v2, with the driver systemd or cgroupfs.");
}

Result<void> check_project_name(const std::string& name,
                                const std::vector<ListedContainer>& containers,
                                const std::filesystem::path& top) {
  for (const ListedContainer& each : containers) {
    if (name.empty() || each.project != name || is_defined_in(each, top)) continue;
    return fail(ErrorCode::precondition_failed, "This machine has another project named " + name +
                                                    ", in " + each.project_directory.string() +
                                                    ".");
  }
  return {};
}

Result<void> check_outside_path(const std::string& path, const std::filesystem::path& top) {
  const std::optional<std::filesystem::path> inside = path_within(path, top);
  if (inside ? is_on_mount_below(top / *inside, top) : ::access(path.c_str(), F_OK) == 0) return {};
  if (!inside)
    return machine_lacks(path + ", which the project mounts and which is not replicated.");
  return machine_lacks("the file system of " + path + ". Mount it outside " + top.string() +
                       " on each host, and bind that path.");
}

MachineNeeds MachineNeeds::of(const ProjectDefinition& project,
                              const std::vector<std::string>& services) {
  MachineNeeds needs;
  for (const std::string& name : services) {
    const JsonTree& service = json_field(json_field(project.whole, "services"), name.c_str());
    for (const JsonTree& each : json_field(service, "devices")) {
      const std::string text =
          each.is_string() ? each.get<std::string>() : json_text(each, "source");
      if (text.starts_with('/')) needs.devices.insert(text.substr(0, text.find(':')));
    }
    add_ports(service, needs.ports);
    needs.container_names.insert(json_text(service, "container_name"));
    needs.runtimes.insert(json_text(service, "runtime"));
  }
  needs.container_names.erase("");
  needs.runtimes.erase("");
  return needs;
}

Result<void> MachineNeeds::check_devices_and_ports(const std::string& floating_address) const {
  for (const std::string& path : devices) {
    if (::access(path.c_str(), F_OK) != 0) return machine_lacks("the device " + path + ".");
  }
  for (const PublishedPort& port : ports) {
    const int error = try_port(port, port.address == floating_address);
    if (error == EADDRNOTAVAIL)
      return machine_lacks("the address " + port.address +
                           ", on which the project publishes a port. Use the floating one.");
    if (error == EADDRINUSE)
      return fail(ErrorCode::precondition_failed,
                  fmt::format("Another program on this machine has the {} port {}.",
                              port.is_udp ? "UDP" : "TCP", port.number));
  }
  return {};
}

Result<void> MachineNeeds::check_docker(const std::vector<ListedContainer>& containers,
                                        const std::filesystem::path& top) const {
  for (const ListedContainer& each : containers) {
    if (container_names.contains(each.name) && !is_defined_in(each, top))
      return fail(ErrorCode::precondition_failed,
                  "This machine has another container named " + each.name + ".");
  }
  if (runtimes.empty()) return {};
  const Result<JsonTree> info = ask_docker({.path = "/info"});
  if (!info) return fail(info);
  for (const std::string& name : runtimes) {
    // One with a dot names a shim of containerd, which Docker does not list.
    if (!name.contains('.') && !json_field(*info, "Runtimes").contains(name))
      return machine_lacks("Docker's runtime " + name + ".");
  }
  return {};
}

}  // namespace quorate::volume
