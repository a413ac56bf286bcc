// All live connections of a process. Decides which peers are admitted and which of two connections
// to the same peer is kept, delivers what arrives, and reports lost connections. Runs on the
// endpoint's thread, except for routes(), which any thread may read.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "server/peer/local_receivers.hpp"
#include "server/peer/log_limiter.hpp"
#include "server/peer/peer_connection.hpp"
#include "server/peer/peer_handshake.hpp"
#include "server/peer/peer_observer.hpp"
#include "server/peer/peer_routes.hpp"

namespace quorate {

class PeerTable final : public PeerConnectionOwner {
 public:
  // All arguments must outlive the directory.
  PeerTable(const PeerOptions& options, PeerObserver& observer, const LocalReceivers& receivers,
            LogLimiter& limiter);

  const PeerHello& self() const { return self_; }
  // Replaces everything except `also`.
  void set_self(PeerHello self);
  // Tells the peers which additional nodes are attached here now.
  void announce_hosted_nodes();

  // Returns why a process with this hello is refused, or nullopt if it may connect. The code
  // connected_already means that another connection to it exists and is kept.
  std::optional<PeerRefusal> check(const PeerHello& hello, bool dialed_here);

  // Take over a connection for which check() has just passed. An accepted connection only counts
  // once the peer's first frame confirms it, and is then checked again.
  void add_dialed(PeerStream stream, PeerHello hello, std::string_view input);
  void add_accepted(PeerStream stream, PeerHello hello);

  bool is_connected(const NodeId& node) const { return peers_.contains(node); }
  bool is_connected_to(const std::string& peer_address) const;
  // Returns whether the node has dialed us and been accepted, but has not confirmed the connection
  // yet.
  bool is_expected(const NodeId& node) const;
  std::size_t unconfirmed() const { return connections_.size() - peers_.size(); }
  const PeerRoutes& routes() const { return routes_; }

  void disconnect(const NodeId& node, const std::string& reason);
  // Closes all connections. From then on, check() refuses every process.
  void stop();
  // Called when the peer's host refuses connections: the process is gone, so its node is reported
  // as unreachable.
  void on_refused(const NodeId& node) { receivers_.tell_unreachable(node); }

  // `on_lost` is called when the connection to a node has ended.
  void set_on_lost(std::function<void(const NodeId&)> on_lost) { on_lost_ = std::move(on_lost); }

  void on_confirmed(const std::shared_ptr<PeerConnection>& connection) override;
  void on_message(PeerConnection& connection, Message message) override;
  void on_hosted_nodes(PeerConnection& connection, std::vector<NodeId> nodes) override;
  void on_note(PeerConnection& connection, std::string_view bytes) override {
    observer_.on_note(connection.hello(), bytes);
  }
  void on_closed(const std::shared_ptr<PeerConnection>& connection,
                 const std::string& reason) override;

  void note_expelled(const std::string& why) { observer_.on_expelled(why); }

 private:
  std::shared_ptr<PeerConnection> make(PeerStream stream, PeerHello hello, bool dialed_here);
  void add(const std::shared_ptr<PeerConnection>& connection);
  bool is_own(const NodeId& node) const;
  std::optional<PeerRefusal> check_identity(const PeerHello& hello) const;
  std::optional<PeerRefusal> check_other_connection(const PeerHello& hello, bool dialed_here) const;
  std::vector<NodeId> hosted_by(const PeerHello& hello) const;

  const PeerOptions& options_;
  PeerObserver& observer_;
  const LocalReceivers& receivers_;
  LogLimiter& limiter_;
  std::function<void(const NodeId&)> on_lost_;

  PeerHello self_;
  bool is_stopping_ = false;
  // All open connections.
  std::set<std::shared_ptr<PeerConnection>> connections_;
  // The connection in use for each process, by hello().node.
  std::map<NodeId, std::shared_ptr<PeerConnection>> peers_;
  PeerRoutes routes_;
};

}  // namespace quorate
