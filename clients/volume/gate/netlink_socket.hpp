// Talks to the kernel's networking by netlink(7), through libmnl.
//
// Threads: one at a time. No call waits, since the kernel responds while it takes a request.
#pragma once

#include <libmnl/libmnl.h>

#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "base/util/error.hpp"

namespace quorate::volume {

template <typename Value>
std::string bytes_of_value(const Value& value) {
  return {reinterpret_cast<const char*>(&value), sizeof(value)};
}

// Missing bytes count as zeros.
template <typename Value>
Value value_of_bytes(std::string_view bytes) {
  Value value{};
  bytes.copy(reinterpret_cast<char*>(&value), sizeof(value));
  return value;
}

class NetlinkRequest {
 public:
  // `head` is the header of its family, such as an ifinfomsg.
  NetlinkRequest(int type, int flags, std::string_view head);

  // These throw if the request outgrows 2 KiB.
  NetlinkRequest& put(int type, std::string_view bytes);
  NetlinkRequest& put_text(int type, const std::string& text) { return put(type, text + '\0'); }
  // Netfilter's numbers are big-endian.
  NetlinkRequest& put_big_endian(int type, std::uint32_t number);
  NetlinkRequest& nest(int type, const std::function<void()>& fill);

  std::string_view bytes() const;

 private:
  nlmsghdr* header() { return reinterpret_cast<nlmsghdr*>(buffer_.data()); }

  std::vector<char> buffer_;
};

// By their types. They refer to the bytes.
using NetlinkAttributes = std::map<int, std::string_view>;
NetlinkAttributes netlink_attributes_in(std::string_view bytes);

class NetlinkSocket {
 public:
  // Gets the type of a message, and what follows its header.
  using Reader = std::function<void(int type, std::string_view body)>;

  // It belongs to the network that this thread has now. Errors here and below: io_error.
  static Result<NetlinkSocket> open(int bus, unsigned groups = 0);

  int descriptor() const { return mnl_socket_get_fd(socket_.get()); }
  // Sends them together, and reads nothing.
  Result<void> send(std::span<const NetlinkRequest> requests);
  // The same, but it reads all responses, and returns the first refusal.
  Result<void> ask(std::span<const NetlinkRequest> requests, const Reader& read = nullptr);
  // Reads one datagram. Returns false if none has arrived.
  Result<bool> receive(const Reader& read);

 private:
  explicit NetlinkSocket(mnl_socket* socket);

  std::unique_ptr<mnl_socket, int (*)(mnl_socket*)> socket_;
  std::vector<char> buffer_;
};

}  // namespace quorate::volume
