// Tells which databases the client of a route of the cluster may know of: those in which they have
// a role, by the leader's accounts. The arguments must outlive the coroutines.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "core/cluster/database_info.hpp"
#include "server/access/identity.hpp"
#include "server/api/admin/account_changes.hpp"
#include "server/api/cluster_services.hpp"

namespace quorate {

class DatabaseViewer {
 public:
  // Error: not_permitted, if the client could not log in any more.
  static boost::asio::awaitable<Result<DatabaseViewer>> of(const ClusterServices& services,
                                                           const HttpRequest& request);

  bool sees_main() const { return identity_.has_role; }
  bool sees(const DatabaseInfo& info) const;
  bool administers(const DatabaseInfo& info) const;
  // Returns the value for DatabaseFilter::ids.
  boost::asio::awaitable<Result<std::optional<std::vector<DatabaseId>>>> others(
      const ClusterServices& services) const;

 private:
  DatabaseViewer(Identity identity, SharedAccounts accounts)
      : identity_(std::move(identity)), accounts_(std::move(accounts)) {}

  Identity identity_;
  // Null if they see all.
  SharedAccounts accounts_;
};

}  // namespace quorate
