// Asks who is at an address, without becoming its peer.
#pragma once

#include <string>

#include "server/peer/peer_options.hpp"

namespace quorate {

// Returns whether the process at this address says that the node `options.self` of this cluster
// runs already. Blocks for up to a second, and for as long as a host name takes to resolve. This
// process must not be listening yet, because it could find itself.
bool is_twin_at(const std::string& address, const PeerOptions& options);

// Returns whether anything accepts a connection at this address. Sends nothing, and blocks as long.
bool is_listening_at(const std::string& address);

}  // namespace quorate
