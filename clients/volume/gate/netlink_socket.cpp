#include "clients/volume/gate/netlink_socket.hpp"

#include <arpa/inet.h>

#include <cerrno>
#include <stdexcept>
#include <system_error>

namespace quorate::volume {
namespace {

constexpr std::size_t kMaxNetlinkRequestBytes = 2'048;
// The kernel sends no larger datagram.
constexpr std::size_t kMaxNetlinkDatagramBytes = 32UL * 1024;
// For each direction. The kernel charges about 1 KiB for each packet of a queue.
constexpr int kNetlinkBufferBytes = 16 * 1024 * 1024;

std::unexpected<Error> netlink_failure() {
  return fail(ErrorCode::io_error, std::generic_category().message(errno));
}

void require_room_in_request(bool has_room) {
  if (!has_room) throw std::length_error("a netlink request is too long");
}

int pass_to_reader(const nlmsghdr* message, void* reader) {
  if (const auto& read = **static_cast<const NetlinkSocket::Reader**>(reader)) {
    read(message->nlmsg_type, {static_cast<const char*>(mnl_nlmsg_get_payload(message)),
                               mnl_nlmsg_get_payload_len(message)});
  }
  return MNL_CB_OK;
}

}  // namespace

NetlinkRequest::NetlinkRequest(int type, int flags, std::string_view head)
    : buffer_(kMaxNetlinkRequestBytes) {
  mnl_nlmsg_put_header(buffer_.data());
  header()->nlmsg_type = static_cast<std::uint16_t>(type);
  header()->nlmsg_flags = static_cast<std::uint16_t>(NLM_F_REQUEST | flags);
  head.copy(static_cast<char*>(mnl_nlmsg_put_extra_header(header(), head.size())), head.size());
}

NetlinkRequest& NetlinkRequest::put(int type, std::string_view bytes) {
  require_room_in_request(mnl_attr_put_check(
      header(), buffer_.size(), static_cast<std::uint16_t>(type), bytes.size(), bytes.data()));
  return *this;
}

NetlinkRequest& NetlinkRequest::put_big_endian(int type, std::uint32_t number) {
  return put(type, bytes_of_value(htonl(number)));
}

NetlinkRequest& NetlinkRequest::nest(int type, const std::function<void()>& fill) {
  nlattr* const start =
      mnl_attr_nest_start_check(header(), buffer_.size(), static_cast<std::uint16_t>(type));
  require_room_in_request(start != nullptr);
  fill();
  mnl_attr_nest_end(header(), start);
  return *this;
}

std::string_view NetlinkRequest::bytes() const {
  return {buffer_.data(), reinterpret_cast<const nlmsghdr*>(buffer_.data())->nlmsg_len};
}

NetlinkAttributes netlink_attributes_in(std::string_view bytes) {
  NetlinkAttributes all;
  const auto add = [](const nlattr* each, void* found) {
    (*static_cast<NetlinkAttributes*>(found))[mnl_attr_get_type(each)] = {
        static_cast<const char*>(mnl_attr_get_payload(each)), mnl_attr_get_payload_len(each)};
    return MNL_CB_OK;
  };
  mnl_attr_parse_payload(bytes.data(), bytes.size(), add, &all);
  return all;
}

NetlinkSocket::NetlinkSocket(mnl_socket* socket)
    : socket_(socket, mnl_socket_close), buffer_(kMaxNetlinkDatagramBytes) {}

Result<NetlinkSocket> NetlinkSocket::open(int bus, unsigned groups) {
  mnl_socket* const opened = mnl_socket_open2(bus, SOCK_CLOEXEC | SOCK_NONBLOCK);
  if (opened == nullptr) return netlink_failure();
  NetlinkSocket socket(opened);
  if (mnl_socket_bind(opened, groups, MNL_SOCKET_AUTOPID) != 0) return netlink_failure();
  for (const int option : {SO_RCVBUFFORCE, SO_SNDBUFFORCE})
    ::setsockopt(socket.descriptor(), SOL_SOCKET, option, &kNetlinkBufferBytes, sizeof(int));
  return socket;
}

Result<void> NetlinkSocket::send(std::span<const NetlinkRequest> requests) {
  std::string bytes;
  for (const NetlinkRequest& each : requests) bytes += each.bytes();
  if (mnl_socket_sendto(socket_.get(), bytes.data(), bytes.size()) < 0) return netlink_failure();
  return {};
}

Result<void> NetlinkSocket::ask(std::span<const NetlinkRequest> requests, const Reader& read) {
  Result<void> first = send(requests);
  for (Result<bool> received = true; received.value_or(true);) {
    received = receive(read);
    if (first && !received) first = fail(received);
  }
  return first;
}

Result<bool> NetlinkSocket::receive(const Reader& read) {
  const ssize_t size = mnl_socket_recvfrom(socket_.get(), buffer_.data(), buffer_.size());
  if (size < 0 && errno == EAGAIN) return false;
  const Reader* reader = &read;
  if (size < 0 || mnl_cb_run(buffer_.data(), size, 0, 0, pass_to_reader,
                             static_cast<void*>(&reader)) == MNL_CB_ERROR)
    return netlink_failure();
  return true;
}

}  // namespace quorate::volume
