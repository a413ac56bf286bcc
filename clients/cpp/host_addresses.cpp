#include "clients/cpp/host_addresses.hpp"

#include <netdb.h>

#include <array>
#include <boost/url/parse.hpp>
#include <map>
#include <memory>

#include "base/util/waiting.hpp"

namespace quorate {
namespace {

// A container that restarts gets another address, and a lease must outlast that.
constexpr std::chrono::seconds kLookupPause{1};

struct HostBook {
  struct Host {
    std::string addresses;
    SteadyTime next_lookup = SteadyTime::min();
  };

  std::mutex mutex;
  std::map<std::string, Host> hosts;
};

std::string look_up_addresses(const std::string& host) {
  addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (::getaddrinfo(host.c_str(), nullptr, &wanted, &found) != 0) return {};
  std::string all;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    ::getnameinfo(each->ai_addr, each->ai_addrlen, text.data(), text.size(), nullptr, 0,
                  NI_NUMERICHOST);
    const std::string address = text.data();
    // curl accepts no zone here.
    if (address.empty() || address.contains('%')) continue;
    all.append(all.empty() ? "" : ",")
        .append(address.contains(':') ? "[" + address + "]" : address);
  }
  ::freeaddrinfo(found);
  return all;
}

}  // namespace

std::string known_addresses_of(const std::string& url) {
  const auto parts = boost::urls::parse_uri(url);
  if (!parts || parts->host_type() != boost::urls::host_type::name) return {};
  const std::string name = parts->host();
  // curl never asks DNS for these (RFC 6761 §6.3).
  if (name == "localhost" || name.ends_with(".localhost")) return {};
  static const auto book = std::make_shared<HostBook>();
  const std::lock_guard lock(book->mutex);
  HostBook::Host& host = book->hosts[name];
  if (SteadyTime::clock::now() >= host.next_lookup) {
    host.next_lookup = SteadyTime::max();
    // A lookup cannot be cancelled, and must not delay the end of the process.
    std::thread([shared = book, &host, name] {
      std::string addresses = look_up_addresses(name);
      const std::lock_guard again(shared->mutex);
      if (!addresses.empty()) host.addresses = std::move(addresses);
      host.next_lookup = SteadyTime::clock::now() + kLookupPause;
    }).detach();
  }
  if (host.addresses.empty()) return {};
  std::string port(parts->port());
  if (port.empty()) port = parts->scheme() == "https" ? "443" : "80";
  return name + ":" + port + ":" + host.addresses;
}

}  // namespace quorate
