#include "server/api/admin/database_viewer.hpp"

#include <set>
#include <string>

#include "server/access/database_roles.hpp"
#include "server/api/admin/database_names.hpp"

namespace quorate {

boost::asio::awaitable<Result<DatabaseViewer>> DatabaseViewer::of(const ClusterServices& services,
                                                                  const HttpRequest& request) {
  if (!request.context.login) co_return DatabaseViewer({}, nullptr);
  Result<SharedAccounts> accounts = co_await current_accounts(services);
  if (!accounts) co_return fail(accounts);
  if ((*accounts)->version() == 0) co_return DatabaseViewer({}, nullptr);
  auto identity = co_await services.process.authenticator.identify(request, Permission::login);
  if (!identity)
    co_return fail(ErrorCode::not_permitted, "You may not do this any more: log in again.");
  if (identity->is_cluster_admin()) co_return DatabaseViewer({}, nullptr);
  co_return DatabaseViewer(std::move(*identity), std::move(*accounts));
}

bool DatabaseViewer::sees(const DatabaseInfo& info) const {
  return !accounts_ || has_role_in(*accounts_, identity_, info.id, info.name);
}

bool DatabaseViewer::administers(const DatabaseInfo& info) const {
  return !accounts_ || is_admin_of(*accounts_, identity_, info.id, info.name);
}

boost::asio::awaitable<Result<std::optional<std::vector<DatabaseId>>>> DatabaseViewer::others(
    const ClusterServices& services) const {
  using Ids = std::optional<std::vector<DatabaseId>>;
  if (!accounts_) co_return Ids();
  const OwnDatabases own = own_databases(*accounts_, identity_);
  const std::set<std::string> names(own.names.begin(), own.names.end());
  const Result<DatabaseIds> named = co_await ids_of_databases(services, names);
  if (!named) co_return fail(named);
  // A token may name a database by both its id and its name.
  std::set<DatabaseId> ids(own.ids.begin(), own.ids.end());
  for (const auto& [name, id] : *named) {
    if (has_role_in(*accounts_, identity_, id, name)) ids.insert(id);
  }
  co_return Ids(std::in_place, ids.begin(), ids.end());
}

}  // namespace quorate
