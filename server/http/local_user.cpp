#include "server/http/local_user.hpp"

#include <arpa/inet.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstring>

namespace quorate {
namespace {

void put_diag_address(const boost::asio::ip::address& address, void* place) {
  if (address.is_v4())
    std::memcpy(place, address.to_v4().to_bytes().data(), sizeof(in_addr));
  else
    std::memcpy(place, address.to_v6().to_bytes().data(), sizeof(in6_addr));
}

}  // namespace

// See sock_diag(7).
bool is_from_own_user(const boost::asio::ip::tcp::endpoint& client,
                      const boost::asio::ip::tcp::endpoint& server) {
  struct {
    nlmsghdr head;
    inet_diag_req_v2 wanted;
  } request{};
  request.head = {.nlmsg_len = sizeof(request),
                  .nlmsg_type = SOCK_DIAG_BY_FAMILY,
                  .nlmsg_flags = NLM_F_REQUEST};
  request.wanted.sdiag_family = static_cast<std::uint8_t>(client.protocol().family());
  request.wanted.sdiag_protocol = IPPROTO_TCP;
  inet_diag_sockid& id = request.wanted.id;
  id.idiag_sport = htons(client.port());
  id.idiag_dport = htons(server.port());
  put_diag_address(client.address(), id.idiag_src);
  put_diag_address(server.address(), id.idiag_dst);
  id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
  struct {
    nlmsghdr head;
    inet_diag_msg found;
  } reply{};
  const int kernel = ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (kernel < 0) return false;
  const bool is_answered = ::send(kernel, &request, sizeof(request), 0) > 0 &&
                           ::recv(kernel, &reply, sizeof(reply), MSG_DONTWAIT) == sizeof(reply) &&
                           reply.head.nlmsg_type == SOCK_DIAG_BY_FAMILY;
  ::close(kernel);
  // A socket that is closed has no inode, and seems to be root's. Without the connection, the
  // kernel returns a listener on the client's port.
  return is_answered && reply.found.idiag_inode != 0 &&
         reply.found.id.idiag_dport == id.idiag_dport &&
         (reply.found.idiag_uid == 0 || reply.found.idiag_uid == ::geteuid());
}

}  // namespace quorate
