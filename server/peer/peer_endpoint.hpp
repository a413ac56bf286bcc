// The transport between processes: one long-lived connection to each other process, shared by the
// nodes of both. See server/peer/peer_handshake.hpp for how a connection starts and
// server/peer/peer_frame.hpp for what it carries.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "core/wire/transport.hpp"
#include "server/peer/peer_observer.hpp"
#include "server/peer/peer_options.hpp"

namespace quorate {

// Thread-safe, except that the threads that call the observer and the receivers must not call
// stop() or detach().
class PeerEndpoint final : public LocalTransport {
 public:
  // Starts listening and connecting, on a thread of its own. The observer must outlive the
  // endpoint. Error: io_error if the address cannot be used.
  static Result<std::unique_ptr<PeerEndpoint>> start(PeerOptions options, PeerObserver& observer);

  // Calls stop().
  ~PeerEndpoint() override;
  PeerEndpoint(const PeerEndpoint&) = delete;

  // Attach and detach the nodes of this process. `receiver` must stay valid until detach() returns,
  // which waits for running calls into it. When a connection ends, receivers get an
  // on_unreachable() for each node of the process at the other end.
  void attach(const NodeId& node, MessageReceiver& receiver) override;
  void detach(const NodeId& node) override;

  // Delivers to attached nodes immediately, on the caller's thread. Messages to other nodes use the
  // connection to the process that hosts them and arrive in order, except for snapshot chunks,
  // which let everything else go first. Messages are dropped if there is no connection, if they
  // exceed PeerLimits, or if the connection ends while they are in flight. Never blocks, but the
  // caller's thread encodes the message and usually makes the system call.
  void send(Message message) override;
  // See PeerNotes::send().
  bool send_note(const NodeId& node, const std::string& instance, std::string bytes);
  // Returns whether the node is attached here or hosted by a connected process.
  bool is_reachable(const NodeId& node) const override;

  // Keeps a peer connected at this address. Ignored for our own node.
  void set_address(const NodeId& node, const std::string& address);
  // Closes the connection to a node and stops dialing it. The node may still dial us; admit()
  // decides whether it may connect.
  void forget(const NodeId& node);
  // Connects to a process whose node id is not known yet, retrying until it has connected once. The
  // observer is notified.
  void dial(const std::string& address);
  // Sets what later handshakes say about this process. `also` is ignored: it always lists the other
  // nodes attached here, and peers are notified when it changes.
  void set_hello(PeerHello self);

  // Returns the hello of the process that hosts this node, or nullopt while it is not connected.
  std::optional<PeerHello> peer(const NodeId& node) const;
  std::uint16_t port() const;

  // Closes all connections, with on_unreachable() and on_disconnected(), and ends the thread.
  // Blocks; idempotent. From then on, every message to another process is dropped.
  void stop();

 private:
  struct Impl;
  explicit PeerEndpoint(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace quorate
