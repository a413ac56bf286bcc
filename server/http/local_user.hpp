// Finds out which user of this machine is at the other end of a TCP connection over loopback.
#pragma once

#include <boost/asio/ip/tcp.hpp>

namespace quorate {

// Whether that is root, or the user of this process. False if the client has closed its socket.
// Asks the kernel, which does not block.
bool is_from_own_user(const boost::asio::ip::tcp::endpoint& client,
                      const boost::asio::ip::tcp::endpoint& server);

}  // namespace quorate
