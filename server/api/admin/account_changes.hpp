// Reads and changes a cluster's users and tokens for a request. The arguments must outlive the
// coroutines.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "core/cluster/accounts.hpp"
#include "core/cluster/cluster_config.hpp"
#include "server/api/cluster_services.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

using SharedAccounts = std::shared_ptr<const Accounts>;

// Waits for a leader, because this process may just have been started. Error: node_unavailable.
boost::asio::awaitable<Result<SharedAccounts>> known_accounts(const ClusterServices& services);
// Also asks the leader for changes that this process has not seen yet.
boost::asio::awaitable<Result<SharedAccounts>> current_accounts(const ClusterServices& services);

// The error for a name that no user has: not_found.
std::unexpected<Error> no_user(const std::string& name);

enum class ChangePermission : std::uint8_t {
  // The leader checks that the client is still an admin.
  admin,
  // The change decides by the accounts that it is given. It is applied to no others.
  checked_by_change,
};

using AccountsEdit = std::function<Result<AccountsChange>(const Accounts&)>;

// Applies the change to the latest accounts, and again if somebody else changes them meanwhile.
// Returns its index once this process knows the result.
boost::asio::awaitable<Result<std::uint64_t>> change_accounts(
    const ClusterServices& services, const HttpRequest& request, AccountsEdit change,
    ChangePermission permission = ChangePermission::admin);

}  // namespace quorate
