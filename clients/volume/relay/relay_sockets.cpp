#include "clients/volume/relay/relay_sockets.hpp"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <system_error>

#include "base/util/whole_number.hpp"

namespace quorate::volume {
namespace {

constexpr int kKeepAliveSeconds = 60;
// For a peer that is gone, or reads nothing.
constexpr int kMaxStallMs = 600'000;

struct RelayAddress {
  sockaddr_storage storage = {};
  socklen_t size = sizeof(sockaddr_storage);

  sockaddr* get() { return reinterpret_cast<sockaddr*>(&storage); }

  // Returns the host and the port.
  std::pair<std::string, std::string> texts() {
    constexpr std::string_view kMapped = "::ffff:";
    std::array<char, NI_MAXHOST> host{};
    std::array<char, NI_MAXSERV> port{};
    ::getnameinfo(get(), size, host.data(), host.size(), port.data(), port.size(),
                  NI_NUMERICHOST | NI_NUMERICSERV);
    std::string_view text = host.data();
    if (text.starts_with(kMapped) && text.contains('.')) text.remove_prefix(kMapped.size());
    return {std::string(text.substr(0, text.find('%'))), port.data()};
  }
};

std::optional<RelayAddress> numeric_address(const std::string& host, std::uint16_t port) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &found) != 0)
    return std::nullopt;
  RelayAddress address{.size = found->ai_addrlen};
  std::memcpy(&address.storage, found->ai_addr, address.size);
  ::freeaddrinfo(found);
  return address;
}

OwnedDescriptor stream_socket(int family) {
  return OwnedDescriptor(::socket(family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
}

template <typename Option>
void set_socket_option(const OwnedDescriptor& socket, int level, int name, Option value) {
  ::setsockopt(socket.get(), level, name, &value, sizeof(value));
}

OwnedDescriptor prepare_for_relaying(OwnedDescriptor socket) {
  if (!socket.is_open()) return socket;
  set_socket_option(socket, SOL_SOCKET, SO_LINGER, linger{.l_onoff = 1, .l_linger = 0});
  set_socket_option(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
  set_socket_option(socket, IPPROTO_TCP, TCP_KEEPIDLE, kKeepAliveSeconds);
  set_socket_option(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, kMaxStallMs);
  set_socket_option(socket, IPPROTO_TCP, TCP_NODELAY, 1);
  return socket;
}

// Removes the last field, and returns 0 unless it is a port.
std::uint16_t take_last_port(std::string_view& text) {
  const std::size_t colon = text.rfind(':');
  const std::string_view field = text.substr(colon + 1);
  text = text.substr(0, colon == std::string_view::npos ? 0 : colon);
  return whole_number<std::uint16_t>(field).value_or(0);
}

bool listens_on_loopback(const RelayedPort& port) {
  const std::string host = numeric_address(port.host, 0)->texts().first;
  return host == "0.0.0.0" || host == "::" || host == "127.0.0.1" || host == "::1";
}

}  // namespace

Result<std::vector<RelayedPort>> parse_relayed_ports(std::span<const std::string> texts) {
  std::vector<RelayedPort> ports;
  for (const std::string& text : texts) {
    RelayedPort& port = ports.emplace_back();
    std::string_view rest = text;
    port.private_port = take_last_port(rest);
    port.public_port = take_last_port(rest);
    const bool has_brackets = rest.starts_with('[') && rest.ends_with(']');
    port.host = has_brackets ? rest.substr(1, rest.size() - 2) : rest;
    const bool is_address = has_brackets == rest.contains(':') && numeric_address(port.host, 0);
    if (port.private_port == 0 || port.public_port == 0 || !is_address) {
      return fail(
          ErrorCode::malformed_request,
          "--port " + text +
              " is not HOST:PUBLIC:PRIVATE. HOST is the IP address to listen on, such as 10.0.0.1, "
              "or [::] for all. To the application, every client seems to be local.");
    }
  }
  for (const RelayedPort& port : ports) {
    if (listens_on_loopback(port) &&
        std::ranges::count(ports, port.public_port, &RelayedPort::private_port) != 0) {
      return fail(ErrorCode::malformed_request, "The port " + std::to_string(port.public_port) +
                                                    " cannot be both PUBLIC and PRIVATE.");
    }
  }
  return ports;
}

Result<OwnedDescriptor> listen_publicly(const RelayedPort& port) {
  const std::string& host = port.host;
  RelayAddress address = numeric_address(host, port.public_port).value_or(RelayAddress());
  OwnedDescriptor socket = stream_socket(address.storage.ss_family);
  if (socket.is_open()) {
    set_socket_option(socket, SOL_SOCKET, SO_REUSEADDR, 1);
    set_socket_option(socket, IPPROTO_IPV6, IPV6_V6ONLY, host == "::" ? 0 : 1);
    if (::bind(socket.get(), address.get(), address.size) == 0 &&
        ::listen(socket.get(), SOMAXCONN) == 0)
      return socket;
  }
  const std::string cause = std::generic_category().message(errno);
  return fail(ErrorCode::io_error,
              "Cannot listen on port " + std::to_string(port.public_port) + ": " + cause + ".");
}

OwnedDescriptor accept_client(const OwnedDescriptor& listener) {
  return prepare_for_relaying(
      OwnedDescriptor(::accept4(listener.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC)));
}

OwnedDescriptor begin_connecting(const std::string& host, std::uint16_t port) {
  RelayAddress address = numeric_address(host, port).value_or(RelayAddress());
  OwnedDescriptor socket = prepare_for_relaying(stream_socket(address.storage.ss_family));
  if (socket.is_open() && ::connect(socket.get(), address.get(), address.size) != 0 &&
      errno != EINPROGRESS)
    return OwnedDescriptor();
  return socket;
}

void end_stream(const OwnedDescriptor& socket) {
  set_socket_option(socket, SOL_SOCKET, SO_LINGER, linger{});
  ::shutdown(socket.get(), SHUT_WR);
}

std::optional<std::string> proxy_header(const OwnedDescriptor& client) {
  RelayAddress source;
  RelayAddress target;
  if (::getpeername(client.get(), source.get(), &source.size) != 0 ||
      ::getsockname(client.get(), target.get(), &target.size) != 0)
    return std::nullopt;
  const auto [source_host, source_port] = source.texts();
  const auto [target_host, target_port] = target.texts();
  return (source_host.contains(':') ? "PROXY TCP6 " : "PROXY TCP4 ") + source_host + ' ' +
         target_host + ' ' + source_port + ' ' + target_port + "\r\n";
}

}  // namespace quorate::volume
