#include "server/cli/own_address.hpp"

#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <functional>
#include <memory>
#include <set>

namespace quorate {
namespace {

constexpr const char* kNameTheAddress =
    " Give --address, the name or IP address at which the others reach this machine.";

std::string numeric_host(const sockaddr* address) {
  std::array<char, NI_MAXHOST> text{};
  ::getnameinfo(address, sizeof(sockaddr_storage), text.data(), text.size(), nullptr, 0,
                NI_NUMERICHOST);
  return text.data();
}

// Other machines cannot reach these. A project's bridge is named after the id of its network.
bool is_bridge_of_docker(std::string_view name) {
  constexpr std::string_view kSample = "br-0123456789ab";
  return name == "docker0" ||
         (name.size() == kSample.size() && name.starts_with("br-") &&
          name.find_first_not_of("0123456789abcdef", std::strlen("br-")) == std::string_view::npos);
}

// Calls `use` with a socket for each address of the host, until it returns true. Returns an empty
// text then, and otherwise the last reason.
std::string with_socket(const ListenAddress& where, int type,
                        const std::function<bool(int, const addrinfo&)>& use) {
  addrinfo hints{};
  hints.ai_socktype = type;
  addrinfo* found = nullptr;
  const int code =
      ::getaddrinfo(where.host.c_str(), std::to_string(where.port).c_str(), &hints, &found);
  if (code != 0) return ::gai_strerror(code);
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> all(found, freeaddrinfo);
  std::string failure;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    const int socket = ::socket(each->ai_family, type | SOCK_CLOEXEC, 0);
    failure = socket >= 0 && use(socket, *each) ? "" : std::strerror(errno);
    if (socket >= 0) ::close(socket);
    if (failure.empty()) break;
  }
  return failure;
}

}  // namespace

Result<std::string> only_own_address() {
  ifaddrs* found = nullptr;
  if (::getifaddrs(&found) != 0) found = nullptr;
  const std::unique_ptr<ifaddrs, decltype(&freeifaddrs)> all(found, freeifaddrs);
  for (const int family : {AF_INET, AF_INET6}) {
    std::set<std::string> hosts;
    for (const ifaddrs* each = found; each != nullptr; each = each->ifa_next) {
      const bool is_usable = each->ifa_addr != nullptr && each->ifa_addr->sa_family == family &&
                             (each->ifa_flags & (IFF_UP | IFF_LOOPBACK)) == IFF_UP &&
                             !is_bridge_of_docker(each->ifa_name);
      const std::string host = is_usable ? numeric_host(each->ifa_addr) : "";
      const bool is_link_local = host.contains('%') || host.starts_with("169.254.");
      if (!host.empty() && !is_link_local) hosts.insert(host);
    }
    if (hosts.size() == 1) return *hosts.begin();
    if (hosts.empty()) continue;
    std::string list;
    for (const std::string& host : hosts) list.append(list.empty() ? "" : ", ").append(host);
    return fail(ErrorCode::malformed_request,
                "This machine has several addresses: " + list + "." + kNameTheAddress);
  }
  return fail(ErrorCode::malformed_request,
              std::string("This machine has no address but loopback.") + kNameTheAddress);
}

Result<std::string> own_address_towards(const std::string& host) {
  std::string own;
  // Connecting a datagram socket only chooses the route, so the port does not matter.
  const std::string failure =
      with_socket({.host = host, .port = 1}, SOCK_DGRAM, [&own](int socket, const addrinfo& to) {
        sockaddr_storage from{};
        socklen_t size = sizeof(from);
        auto* const address = reinterpret_cast<sockaddr*>(&from);
        if (::connect(socket, to.ai_addr, to.ai_addrlen) != 0 ||
            ::getsockname(socket, address, &size) != 0)
          return false;
        own = numeric_host(address);
        return true;
      });
  if (failure.empty()) return own;
  return fail(ErrorCode::malformed_request,
              "There is no route to " + host + ": " + failure + "." + kNameTheAddress);
}

Result<void> check_can_listen(const ListenAddress& address, const std::string& option) {
  const std::string failure =
      with_socket(address, SOCK_STREAM, [](int socket, const addrinfo& own) {
        const int on = 1;
        ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
        return ::bind(socket, own.ai_addr, own.ai_addrlen) == 0;
      });
  if (failure.empty()) return {};
  return fail(ErrorCode::malformed_request,
              "Cannot listen on " + address_text(address.host, address.port) + ": " + failure +
                  ". Choose another address with " + option + ".");
}

}  // namespace quorate
