// Decides which processes may connect and is notified of their connections.
#pragma once

#include "base/util/error.hpp"
#include "server/peer/peer_options.hpp"

namespace quorate {

// Called on the endpoint's thread; must not block.
class PeerObserver {
 public:
  virtual ~PeerObserver() = default;
  // Returns whether this process may be a peer. The endpoint has already checked that it does not
  // belong to another cluster and that its node ids do not clash with ours. The error is logged on
  // both sides and sent to the other process as 409 (identity_mismatch) or 403 (anything else).
  virtual Result<void> admit(const PeerHello& hello) = 0;
  // Each connection gets one on_connected(), followed by one on_disconnected(). If a process
  // reconnects, its old connection is reported as disconnected before the new one is reported as
  // connected.
  virtual void on_connected(const PeerHello& hello) = 0;
  virtual void on_disconnected(const NodeId& node) = 0;
  // The admit() of a process that we dialed has failed with not_found: it knows that this node is
  // no longer a member.
  virtual void on_expelled(const std::string& /*why*/) {}
  // See PeerNotes.
  virtual void on_note(const PeerHello& /*from*/, std::string_view /*bytes*/) {}
};

}  // namespace quorate
