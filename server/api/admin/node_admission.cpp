#include "server/api/admin/node_admission.hpp"

#include <algorithm>

#include "base/util/unix_time.hpp"
#include "server/api/admin/account_changes.hpp"
#include "server/api/handler_tools.hpp"
#include "server/joining/invitations.hpp"
#include "server/joining/node_gate.hpp"
#include "server/tls/certificate_authority.hpp"

namespace quorate {
namespace {

// Returns null if nothing is recorded. The first record would make everybody log in.
boost::asio::awaitable<Result<SharedAccounts>> accounts_with_node_keys(
    const ClusterServices& services) {
  if (services.node_gate == nullptr) co_return nullptr;
  Result<SharedAccounts> accounts = co_await current_accounts(services);
  if (accounts && (*accounts)->version() == 0 && !services.process.authenticator.has_admin_token())
    co_return nullptr;
  co_return accounts;
}

// Returns the node's record, or a new one.
NodeKey record_of_node(const Accounts& accounts, const NodeId& node) {
  return find_node_key(accounts, node).value_or(NodeKey{.node = node});
}

AccountsChange change_to(const NodeKey& record) {
  AccountsChange change;
  put(change, record);
  return change;
}

}  // namespace

boost::asio::awaitable<Result<ClusterStatus>> status_of_leader(const ClusterServices& services,
                                                               const HttpRequest& request) {
  Result<ClusterStatus> status = co_await read_status(
      services.process.cluster, default_options(services.limits.core, request));
  if (!status || (!status->leader.empty() && status->source == status->leader)) co_return status;
  co_return fail(ErrorCode::no_leader,
                 "The cluster has no leader. Retry once a majority of its nodes is running.");
}

std::string own_node_key(const ClusterServices& services) {
  const Result<Certificate> own = read_certificate(services.running.config().member.certificate);
  return own ? key_digest(own->public_key).value_or("") : "";
}

boost::asio::awaitable<Result<std::optional<std::uint64_t>>> revoke_certificate(
    const ClusterServices& services, const HttpRequest& request, NodeId node) {
  const Result<SharedAccounts> known = co_await accounts_with_node_keys(services);
  if (!known) co_return fail(known);
  if (!*known) co_return std::nullopt;
  const Result<ClusterStatus> status = co_await status_of_leader(services, request);
  if (!status) co_return fail(status);
  const std::optional<NodeKey> former = find_node_key(**known, node);
  const bool is_member =
      std::ranges::find(status->nodes, node, &NodeStatus::id) != status->nodes.end();
  if (!is_member && (!former || former->removed_ms != 0)) co_return std::nullopt;
  const std::string seen = node == services.running.config().member.id
                               ? own_node_key(services)
                               : services.node_gate->key_of(node);
  const auto change = [&](const Accounts& accounts) -> Result<AccountsChange> {
    NodeKey record = record_of_node(accounts, node);
    // It may have come back with a new certificate since it was last removed.
    if (!seen.empty() && (record.key.empty() || record.removed_ms != 0))
      record = with_key(accounts, node, seen);
    record.removed_ms = unix_ms();
    return change_to(record);
  };
  co_return co_await change_accounts(services, request, change);
}

boost::asio::awaitable<void> withdraw_revocation(const ClusterServices& services,
                                                 const HttpRequest& request, NodeId node) {
  const auto change = [&node](const Accounts& accounts) -> Result<AccountsChange> {
    NodeKey record = record_of_node(accounts, node);
    record.removed_ms = 0;
    return change_to(record);
  };
  [[maybe_unused]] const Result<std::uint64_t> index =
      co_await change_accounts(services, request, change);
}

boost::asio::awaitable<Result<void>> accept_certificate(const ClusterServices& services,
                                                        const HttpRequest& request, NodeId node) {
  const Result<SharedAccounts> known = co_await accounts_with_node_keys(services);
  if (!known) co_return fail(known);
  if (!*known) co_return Result<void>();
  const std::optional<NodeKey> former = find_node_key(**known, node);
  if (former ? former->removed_ms == 0 : services.authority == nullptr) co_return Result<void>();
  const auto change = [&node](const Accounts& accounts) -> Result<AccountsChange> {
    NodeKey record = record_of_node(accounts, node);
    if (std::exchange(record.removed_ms, 0) != 0) record.key.clear();
    return change_to(record);
  };
  const Result<std::uint64_t> index = co_await change_accounts(services, request, change);
  if (!index) co_return fail(index);
  co_return Result<void>();
}

JsonTree describe_join_token(const Invitation& invitation) {
  JsonTree json{{"id", invitation.id}, {"expires_ms", invitation.expires_ms}};
  if (!invitation.replaces.empty()) json["replaces"] = invitation.replaces;
  return json;
}

}  // namespace quorate
