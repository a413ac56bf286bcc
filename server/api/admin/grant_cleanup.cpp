#include "server/api/admin/grant_cleanup.hpp"

#include <spdlog/spdlog.h>

#include <set>

#include "server/api/admin/account_changes.hpp"
#include "server/api/admin/database_names.hpp"

namespace quorate {
namespace {

// Returns the change that removes the grants and tokens of the databases that are chosen.
template <typename Predicate>
AccountsChange removal_for(const Accounts& accounts, Predicate is_chosen) {
  AccountsChange removal;
  accounts.grants().for_each([&](const std::string&, const UserGrants& grants) {
    grants.for_each([&](DatabaseId id, const Grant& grant) {
      if (is_chosen(id)) removal.grants.emplace(grant.key, std::nullopt);
      return true;
    });
    return true;
  });
  accounts.tokens().for_each([&](const std::string& id, const Token& token) {
    if (token.database && is_chosen(*token.database)) removal.tokens.emplace(id, std::nullopt);
    return true;
  });
  return removal;
}

boost::asio::awaitable<Result<void>> clean_up_accounts(const ClusterServices& services,
                                                       const HttpRequest& request,
                                                       DatabaseId deleted) {
  const Result<DatabaseDirectory*> directory = services.databases.directory();
  if (!directory) co_return fail(directory);
  const Result<SharedAccounts> accounts = co_await current_accounts(services);
  if (!accounts) co_return fail(accounts);
  std::set<DatabaseId> gone;
  removal_for(**accounts, [&](DatabaseId id) {
    if (id == deleted || !(*directory)->known_database(id)) gone.insert(id);
    return false;
  });
  // This process may lag behind. The leader is asked after the accounts were read, so it knows
  // every database that they name, unless that has been deleted.
  const Result<DatabaseNames> present = co_await names_of_databases(services, gone);
  if (!present) co_return fail(present);
  for (const auto& [id, name] : *present) gone.erase(id);
  if (gone.empty()) co_return Result<void>();
  const auto change = [&gone](const Accounts& latest) -> Result<AccountsChange> {
    return removal_for(latest, [&gone](DatabaseId id) { return gone.contains(id); });
  };
  const Result<std::uint64_t> index = co_await change_accounts(services, request, change);
  if (!index) co_return fail(index);
  co_return Result<void>();
}

}  // namespace

boost::asio::awaitable<void> remove_grants_of_deleted(const ClusterServices& services,
                                                      const HttpRequest& request, DatabaseId id) {
  const Result<void> done = co_await clean_up_accounts(services, request, id);
  if (done) co_return;
  spdlog::warn("the grants and tokens of a deleted database stay until the next deletion: {}",
               done.error().message);
}

}  // namespace quorate
