// Options for the connections between processes, and what processes tell each other when they
// connect. Plain values.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/cluster/membership.hpp"
#include "core/wire/wire_codec.hpp"
#include "server/tls/tls_context.hpp"

namespace quorate {

// The branches of its cluster that a node may belong to (server/cluster/branch_choice.hpp).
struct Branches {
  std::uint32_t oldest = 0;
  std::uint32_t newest = 0;
  bool operator==(const Branches&) const = default;

  bool is_one() const { return oldest == newest; }
};

// What the TLS handshake has proved. Empty without TLS.
struct PeerCertificate {
  NodeId node = {};
  // See key_digest().
  std::string key = {};
  // The Unix time from which it is valid.
  std::int64_t begin_s = 0;
  bool operator==(const PeerCertificate&) const = default;
};

// What each of two processes says about itself when they connect.
struct PeerHello {
  // Empty if the process belongs to no cluster yet.
  std::string cluster_id;
  NodeId node;
  Instance instance = 0;
  // Drawn at random each time the process starts.
  std::uint64_t boot = 0;
  // HOST:PORT of its peer port.
  std::string peer_address;
  // URL of its HTTP API.
  std::string api_url;
  // The node votes but has no content.
  bool witness = false;
  // The node that should bootstrap the cluster, according to this node's configuration. Empty if
  // not configured.
  NodeId founder = {};
  // Other nodes that the process hosts at the moment (a lock-file witness).
  std::vector<NodeId> hosted_nodes;
  WireVersions formats = kWireVersions;
  // Its clients must log in even while there are no users.
  bool has_admin_token = false;
  Branches branches = {};
  // Not sent: the receiver sets it.
  PeerCertificate certificate = {};
  bool operator==(const PeerHello&) const = default;

  bool hosts(const NodeId& id) const;
};

struct PeerLimits {
  // Maximum size of a message. Longer ones are neither sent nor received.
  std::size_t frame_bytes = 160UL * 1024 * 1024;
  // Maximum size of the messages queued for a peer, excluding snapshot chunks.
  std::size_t queue_bytes = 64UL * 1024 * 1024;
  // Maximum size of the snapshot chunks queued for a peer.
  std::size_t bulk_queue_bytes = 4UL * 1024 * 1024;
  // Maximum number of accepted connections that are not yet known to be peers.
  std::size_t handshakes = 64;
};

struct PeerTimes {
  // Time limit from the start of a connection until the peer is known.
  std::chrono::milliseconds handshake{3'000};
  // A ping is sent after this long with nothing else to send.
  std::chrono::milliseconds ping{1'000};
  // A connection is closed if nothing is received for this long.
  std::chrono::milliseconds silence{5'000};
  // A connection is closed if the peer accepts no pending data for this long.
  std::chrono::milliseconds stall{5'000};
  // Delay before a failed dial is retried. Doubles with each failure, up to max_retry.
  std::chrono::milliseconds min_retry{50};
  std::chrono::milliseconds max_retry{1'000};
};

struct PeerOptions {
  // Address to listen on: numeric or a host name.
  std::string host = "127.0.0.1";
  // 0 picks a free port.
  std::uint16_t port = 0;
  // An empty peer_address is replaced by host and port.
  PeerHello self;
  // Both sides need a certificate with their node's id. Null: without TLS.
  std::shared_ptr<TlsContext> tls = {};
  // HOST:PORT of the peers to keep connected. Our own node is ignored.
  std::map<NodeId, std::string> addresses;
  PeerLimits limits;
  PeerTimes times;
};

}  // namespace quorate
