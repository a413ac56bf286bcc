// PUT and DELETE /v1/users/{name}/databases/{database}
#include <utility>

#include "server/api/admin/account_changes.hpp"
#include "server/api/admin/admin_handlers.hpp"
#include "server/api/admin/database_names.hpp"
#include "server/api/admin/grant_json.hpp"
#include "server/api/handler_tools.hpp"
#include "server/http/request_target.hpp"
#include "server/json/json_reader.hpp"

namespace quorate {
namespace {

std::string database_in_path(const HttpRequest& request) {
  return percent_decoded(request.path_arguments.back());
}

boost::asio::awaitable<Result<GrantKey>> requested_grant(const ClusterServices& services,
                                                         const HttpRequest& request) {
  if (auto parameters = check_query_parameters(request, {}); !parameters)
    co_return fail(parameters);
  const std::string database = database_in_path(request);
  if (auto valid = check_name_for_grant(database); !valid) co_return fail(valid);
  const Result<DatabaseId> id = co_await id_of_database(services, database);
  if (!id) co_return fail(id);
  co_return GrantKey{.user = percent_decoded(request.path_arguments.front()), .database = *id};
}

}  // namespace

HandlerResult put_grant(const ClusterServices& services, const HttpRequest& request) {
  Result<JsonValue> body = read_json(request.body, services.limits.json);
  if (!body) co_return fail(body);
  const JsonPointer root;
  const Result<PermissionChange> wanted = decode_grant_change(root, *body);
  if (!wanted) co_return fail(wanted);
  const Result<GrantKey> key = co_await requested_grant(services, request);
  if (!key) co_return fail(key);
  Grant grant;
  bool is_new = false;
  const auto change = [&](const Accounts& accounts) -> Result<AccountsChange> {
    const User* user = accounts.users().find(key->user);
    if (user == nullptr) return no_user(key->user);
    const Grant* const former = accounts.grants_of(key->user).find(key->database);
    is_new = former == nullptr;
    grant = is_new ? Grant{.key = *key} : *former;
    wanted->apply(grant.role, grant.tables);
    AccountsChange granting{.grants = {{*key, grant}}};
    if (user->has_had_grant) return granting;
    User marked = *user;
    marked.has_had_grant = true;
    granting.users.emplace(key->user, std::move(marked));
    return granting;
  };
  const Result<std::uint64_t> index = co_await change_accounts(services, request, change);
  if (!index) co_return fail(index);
  co_return HttpResponse{
      .status = is_new ? 201U : 200U, .index = *index, .body = to_text(grant_json(grant))};
}

HandlerResult delete_grant(const ClusterServices& services, const HttpRequest& request) {
  const Result<GrantKey> key = co_await requested_grant(services, request);
  if (!key) co_return fail(key);
  const std::string database = database_in_path(request);
  const auto change = [&](const Accounts& accounts) -> Result<AccountsChange> {
    if (accounts.users().find(key->user) == nullptr) return no_user(key->user);
    if (accounts.grants_of(key->user).find(key->database) != nullptr)
      return AccountsChange{.grants = {{*key, std::nullopt}}};
    return fail(ErrorCode::not_found,
                "User " + key->user + " has no permissions of their own in " + database + ".");
  };
  const Result<std::uint64_t> index = co_await change_accounts(services, request, change);
  if (!index) co_return fail(index);
  const JsonTree removed{{"removed", database}, {"index", *index}};
  co_return HttpResponse{.index = *index, .body = to_text(removed)};
}

}  // namespace quorate
