// Records which certificates the nodes accept, when an admin removes or adds a node. Both do
// nothing without TLS between the nodes, or while anybody may manage the cluster. The arguments
// must outlive the coroutines.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <optional>

#include "base/json/json_tree.hpp"
#include "server/api/cluster_services.hpp"
#include "server/http/http_message.hpp"
#include "server/joining/admission_records.hpp"

namespace quorate {

// Returns the members as the leader sees them. Error: no_leader.
boost::asio::awaitable<Result<ClusterStatus>> status_of_leader(const ClusterServices& services,
                                                               const HttpRequest& request);

// Returns the digest of this node's key, or an empty text if its certificate cannot be read.
std::string own_node_key(const ClusterServices& services);

// Must precede the removal, because a node that has removed itself can commit nothing. Returns the
// index of the change; nullopt if there is no such node, not even one that has yet to start.
boost::asio::awaitable<Result<std::optional<std::uint64_t>>> revoke_certificate(
    const ClusterServices& services, const HttpRequest& request, NodeId node);

// Undoes that, after the removal was refused. If this fails too, the node is still accepted while
// it keeps its files.
boost::asio::awaitable<void> withdraw_revocation(const ClusterServices& services,
                                                 const HttpRequest& request, NodeId node);

// Accepts the node's certificate, although it was removed or has no join token.
boost::asio::awaitable<Result<void>> accept_certificate(const ClusterServices& services,
                                                        const HttpRequest& request, NodeId node);

// What admins see of a join token. It has nothing of the secret.
JsonTree describe_join_token(const Invitation& invitation);

}  // namespace quorate
