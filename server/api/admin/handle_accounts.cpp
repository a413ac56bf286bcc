// /v1/users[/{name}[/password]] and /v1/tokens[/{id}]
#include <limits>
#include <set>

#include "base/json/json_tree.hpp"
#include "base/secrets/secrets.hpp"
#include "base/util/unix_time.hpp"
#include "config/setting_values.hpp"
#include "server/access/account_marks.hpp"
#include "server/api/admin/account_changes.hpp"
#include "server/api/admin/admin_handlers.hpp"
#include "server/api/admin/grant_json.hpp"
#include "server/api/admin/node_admission.hpp"
#include "server/api/admin/user_request.hpp"
#include "server/api/cluster_services.hpp"
#include "server/api/handler_tools.hpp"
#include "server/http/problem.hpp"
#include "server/http/proxy_marks.hpp"
#include "server/http/request_target.hpp"
#include "server/joining/admission_records.hpp"
#include "server/joining/host_tokens.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {

namespace {

constexpr std::size_t kMaxNoteBytes = 200;
constexpr std::int64_t kMaxLimit = std::numeric_limits<std::uint32_t>::max();

// --- the accounts as JSON ---

JsonTree to_json(const User& user, const NamedGrants& grants) {
  JsonTree json{{"name", user.name},
                {"role", to_string(user.role)},
                {"tables", table_access_json(user.tables)},
                {"has_password", !user.password_hash.empty()},
                {"limits",
                 {{"requests_per_second", user.limits.requests_per_second},
                  {"concurrent_requests", user.limits.concurrent_requests},
                  {"statement_time_ms", user.limits.statement_time_ms}}},
                {"etag", tag_of_user(user, grants)}};
  if (user.has_had_grant) json["databases"] = grants_json(grants);
  return json;
}

JsonTree to_json(const Token& token, const DatabaseNames& names) {
  JsonTree json{{"id", token.id},
                {"user", token.user},
                {"note", token.note},
                {"created_ms", token.created_ms}};
  json["expires_ms"] = token.expires_ms == 0 ? JsonTree(nullptr) : JsonTree(token.expires_ms);
  if (token.database) json["database"] = names.at(*token.database);
  return json;
}

void add_databases_of(const UserGrants& grants, std::set<DatabaseId>& ids) {
  grants.for_each([&ids](DatabaseId id, const Grant&) {
    ids.insert(id);
    return true;
  });
}

boost::asio::awaitable<Result<NamedGrants>> shown_grants(const ClusterServices& services,
                                                         UserGrants grants) {
  std::set<DatabaseId> ids;
  add_databases_of(grants, ids);
  const Result<DatabaseNames> names = co_await names_of_databases(services, ids);
  if (!names) co_return fail(names);
  co_return named_grants(grants, *names);
}

// --- requests ---

struct TokenRequest {
  std::string user;
  std::string note;
  std::int64_t expires_in_s = 0;
  std::optional<std::string> database;
};

Result<TokenRequest> decode_token(JsonValue& body) {
  const JsonPointer root;
  TokenRequest request;
  const Result<void> decoded =
      decode_fields(root, body,
                    {{"user", request.user, expect_string},
                     {"note", request.note, expect_string},
                     {"expires_in_s", request.expires_in_s, expect_integer, 1, kMaxLimit},
                     {"database", request.database, expect_string}});
  if (!decoded) return fail(decoded);
  if (request.user.empty()) return malformed(root, "needs the field \"user\".");
  if (request.note.size() > kMaxNoteBytes)
    return malformed(root.at("note"),
                     "must have at most " + std::to_string(kMaxNoteBytes) + " bytes.");
  return request;
}

Result<JsonValue> read_request(const JsonLimits& json_limits, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {});
  if (!parameters) return fail(parameters);
  return read_json(request.body, json_limits);
}

// Returns the grants with their keys. Error: not_found (unknown_database).
boost::asio::awaitable<Result<NamedGrants>> grants_for(const ClusterServices& services,
                                                       std::string user, NamedGrants grants) {
  std::set<std::string> names;
  for (const auto& [name, grant] : grants) names.insert(name);
  const Result<DatabaseIds> ids = co_await ids_of_databases(services, names);
  if (!ids) co_return fail(ids);
  for (auto& [name, grant] : grants) {
    const auto id = ids->find(name);
    if (id == ids->end()) co_return fail(unknown_database(name));
    grant.key = {.user = user, .database = id->second};
  }
  co_return grants;
}

// Adds to the change only what differs.
void replace_grants(const UserGrants& former, const NamedGrants& next, AccountsChange& change) {
  former.for_each([&change](DatabaseId, const Grant& grant) {
    return change.grants.emplace(grant.key, std::nullopt).second;
  });
  for (const auto& [name, grant] : next) {
    const Grant* was = former.find(grant.key.database);
    if (was != nullptr && *was == grant) {
      change.grants.erase(grant.key);
    } else {
      change.grants[grant.key] = grant;
    }
  }
}

// Returns the user, if this client may set their password. A token may expire, and a JWT may only
// share the user's role, so neither is enough to get a password.
Result<User> find_for_new_password(const Accounts& accounts, const HttpRequest& request,
                                   const std::string& name) {
  const User* user = accounts.users().find(name);
  if (const SharedValue<Login>& login = request.context.login; login && accounts.version() != 0) {
    const std::optional<DatabaseRole> in_main = accounts.role_of(*login);
    const bool is_admin = !request.is_of_tenant && in_main &&
                          accounts.users().find(login->user)->role == UserRole::admin;
    const bool knows_it = user != nullptr && login->user == name && !login->password.empty() &&
                          user->password_hash.ends_with(login->password);
    if (!is_admin && !knows_it) {
      return fail(ErrorCode::not_permitted,
                  "To change a password, log in with that password, or as an admin.");
    }
  }
  if (user == nullptr) return no_user(name);
  return *user;
}

// `shown` are the grants with the names of their databases, as they were in `before`.
Result<void> check_user_precondition(const HttpRequest& request, const Accounts& accounts,
                                     const std::string& name, const NamedGrants& shown,
                                     const UserGrants& before) {
  const User* const user = accounts.users().find(name);
  if (user != nullptr && request.headers.count("If-None-Match") != 0)
    return fail(ErrorCode::precondition_failed, "There is a user " + name + " already.");
  if (request.headers.count("If-Match") == 0) return {};
  if (user == nullptr)
    return fail(ErrorCode::precondition_failed, "The user " + name + " has been removed.");
  const UserGrants& now = accounts.grants_of(name);
  bool has_same_grants = now.size() == before.size();
  now.for_each([&](DatabaseId id, const Grant& grant) {
    return has_same_grants =
               has_same_grants && before.find(id) != nullptr && *before.find(id) == grant;
  });
  const std::string_view tag = request.headers.find("If-Match");
  if (tag == "*" || (has_same_grants && tag.ends_with(tag_of_user(*user, shown)))) return {};
  return fail(ErrorCode::precondition_failed,
              "The user " + name + " has changed since you read it. Read it again.");
}

// Returns the node on the client's machine, or nothing.
NodeId node_at_client(const ClusterServices& services, const HttpRequest& request) {
  if (is_loopback(request.client) && !has_proxy_marks(request))
    return services.running.config().member.id;
  for (const NodeStatus& node : services.process.cluster.known_status().nodes) {
    if (node.peer.starts_with(request.client + ':') ||
        node.peer.starts_with('[' + request.client + ']'))
      return node.id;
  }
  // Root's login is valid only at the node of the same machine.
  return request.context.user.starts_with("root (") ? services.running.config().member.id : "";
}

HttpResponse answer_with(const JsonTree& json, std::optional<std::uint64_t> index = {},
                         unsigned status = 200) {
  return {.status = status, .index = index, .body = to_text(json)};
}

}  // namespace

HandlerResult get_users(const ClusterServices& services, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {});
  if (!parameters) co_return fail(parameters);
  const Result<SharedAccounts> accounts = co_await known_accounts(services);
  if (!accounts) co_return fail(accounts);
  std::set<DatabaseId> ids;
  (*accounts)->grants().for_each([&ids](const std::string&, const UserGrants& grants) {
    add_databases_of(grants, ids);
    return true;
  });
  const Result<DatabaseNames> names = co_await names_of_databases(services, ids);
  if (!names) co_return fail(names);
  JsonTree users = JsonTree::array();
  (*accounts)->users().for_each([&](const std::string& name, const User& user) {
    users.push_back(to_json(user, named_grants((*accounts)->grants_of(name), *names)));
    return true;
  });
  co_return answer_with({{"users", std::move(users)}});
}

HandlerResult get_user(const ClusterServices& services, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {});
  if (!parameters) co_return fail(parameters);
  const std::string name = percent_decoded(request.path_arguments.front());
  const Result<SharedAccounts> accounts = co_await known_accounts(services);
  if (!accounts) co_return fail(accounts);
  const User* user = (*accounts)->users().find(name);
  if (user == nullptr) co_return no_user(name);
  const Result<NamedGrants> grants = co_await shown_grants(services, (*accounts)->grants_of(name));
  if (!grants) co_return fail(grants);
  co_return answer_with(to_json(*user, *grants));
}

HandlerResult put_user(const ClusterServices& services, const HttpRequest& request) {
  Result<JsonValue> body = read_request(services.limits.json, request);
  if (!body) co_return fail(body);
  Result<UserRequest> decoded = decode_user(*body);
  if (!decoded) co_return fail(decoded);
  User user{.name = percent_decoded(request.path_arguments.front())};
  if (!is_user_name(user.name)) {
    co_return fail(ErrorCode::malformed_request,
                   "A user's name has 1 to 64 letters, digits, '-', '_', '.' and '@'.");
  }
  const Result<SharedAccounts> known = co_await known_accounts(services);
  if (!known) co_return fail(known);
  const UserGrants former_grants = (*known)->grants_of(user.name);
  const Result<NamedGrants> shown = co_await shown_grants(services, former_grants);
  Result<NamedGrants> grants = shown;
  if (shown && decoded->databases)
    grants = co_await grants_for(services, user.name, std::move(*decoded->databases));
  if (!grants) co_return fail(grants);
  std::string password_hash;
  if (decoded->password) {
    const User* former = (*known)->users().find(user.name);
    auto hash = co_await services.process.authenticator.hash(
        *decoded->password, former == nullptr ? "" : former->password_hash);
    if (!hash) co_return fail(hash);
    password_hash = std::move(*hash);
  }
  bool is_new = false;
  const auto change = [&](const Accounts& accounts) -> Result<AccountsChange> {
    const User* former = accounts.users().find(user.name);
    is_new = former == nullptr;
    if (auto met = check_user_precondition(request, accounts, user.name, *shown, former_grants);
        !met)
      return fail(met);
    Result<User> next = decoded->applied_to(former, user.name);
    if (!next) return fail(next);
    user = std::move(*next);
    if (decoded->password) user.password_hash = password_hash;
    user.has_had_grant = user.has_had_grant || !grants->empty();
    AccountsChange changed{.users = {{user.name, user}}};
    if (decoded->databases) replace_grants(accounts.grants_of(user.name), *grants, changed);
    return changed;
  };
  const Result<std::uint64_t> index = co_await change_accounts(services, request, change);
  if (!index && !is_new && request.headers.count("If-None-Match") != 0 &&
      index.error().code == ErrorCode::precondition_failed)
    co_return problem_response(HttpProblem::user_exists, index.error().message, request.context.id);
  if (!index) co_return fail(index);
  co_return answer_with(to_json(user, *grants), *index, is_new ? 201 : 200);
}

HandlerResult put_password(const ClusterServices& services, const HttpRequest& request) {
  Result<JsonValue> body = read_request(services.limits.json, request);
  if (!body) co_return fail(body);
  const Result<std::string> password = decode_new_password(*body);
  if (!password) co_return fail(password);
  const std::string name = percent_decoded(request.path_arguments.front());
  const Result<SharedAccounts> known = co_await current_accounts(services);
  if (!known) co_return fail(known);
  Result<User> user = find_for_new_password(**known, request, name);
  if (!user) co_return fail(user);
  const Result<NamedGrants> grants = co_await shown_grants(services, (*known)->grants_of(name));
  if (!grants) co_return fail(grants);
  const auto hash = co_await services.process.authenticator.hash(*password, user->password_hash);
  if (!hash) co_return fail(hash);
  const auto change = [&](const Accounts& accounts) -> Result<AccountsChange> {
    user = find_for_new_password(accounts, request, name);
    if (!user) return fail(user);
    user->password_hash = *hash;
    return AccountsChange{.users = {{name, *user}}};
  };
  const Result<std::uint64_t> index =
      co_await change_accounts(services, request, change, ChangePermission::checked_by_change);
  if (!index) co_return fail(index);
  co_return answer_with(to_json(*user, *grants), *index);
}

HandlerResult delete_user(const ClusterServices& services, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {});
  if (!parameters) co_return fail(parameters);
  const std::string name = percent_decoded(request.path_arguments.front());
  const auto change = [&](const Accounts& accounts) -> Result<AccountsChange> {
    if (accounts.users().find(name) == nullptr) return no_user(name);
    AccountsChange removal{.users = {{name, std::nullopt}}};
    accounts.tokens().for_each([&](const std::string& id, const Token& token) {
      if (token.user == name) removal.tokens.emplace(id, std::nullopt);
      return true;
    });
    replace_grants(accounts.grants_of(name), {}, removal);
    mark_removal(accounts, name, unix_ms(), services.limits.core.key_retention, removal);
    return removal;
  };
  const Result<std::uint64_t> index = co_await change_accounts(services, request, change);
  if (!index) co_return fail(index);
  co_return answer_with({{"removed", name}, {"index", *index}}, *index);
}

HandlerResult get_tokens(const ClusterServices& services, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {});
  if (!parameters) co_return fail(parameters);
  const Result<SharedAccounts> accounts = co_await known_accounts(services);
  if (!accounts) co_return fail(accounts);
  std::set<DatabaseId> ids;
  (*accounts)->tokens().for_each([&ids](const std::string&, const Token& token) {
    if (token.database) ids.insert(*token.database);
    return true;
  });
  const Result<DatabaseNames> names = co_await names_of_databases(services, ids);
  if (!names) co_return fail(names);
  JsonTree tokens = JsonTree::array();
  (*accounts)->tokens().for_each([&](const std::string&, const Token& token) {
    if (is_invitation(token) || is_node_key(token) || is_account_mark(token)) return true;
    if (!token.database || names->contains(*token.database))
      tokens.push_back(to_json(token, *names));
    return true;
  });
  JsonTree json{{"tokens", std::move(tokens)}};
  for (const Invitation& invitation : all_invitations(**accounts)) {
    if (invitation.used_by.empty() && unix_ms() < invitation.expires_ms)
      json["join_tokens"].push_back(describe_join_token(invitation));
  }
  co_return answer_with(json);
}

HandlerResult post_token(const ClusterServices& services, const HttpRequest& request) {
  Result<JsonValue> body = read_request(services.limits.json, request);
  if (!body) co_return fail(body);
  const Result<TokenRequest> decoded = decode_token(*body);
  if (!decoded) co_return fail(decoded);
  std::optional<DatabaseId> database;
  DatabaseNames names;
  if (decoded->database) {
    const Result<DatabaseId> id = co_await id_of_database(services, *decoded->database);
    if (!id) co_return fail(id);
    database = *id;
    names.emplace(*id, *decoded->database);
  }
  const std::string secret = random_secret();
  const std::int64_t now_ms = unix_ms();
  Token token{.id = random_id(),
              .user = decoded->user,
              .hash = secret_digest(secret),
              .note = decoded->note,
              .created_ms = now_ms,
              .expires_ms = decoded->expires_in_s == 0 ? 0 : now_ms + 1'000 * decoded->expires_in_s,
              .database = database};
  tie_to_node(token, node_at_client(services, request));
  const auto change = [&token](const Accounts& accounts) -> Result<AccountsChange> {
    if (accounts.users().find(token.user) == nullptr) return no_user(token.user);
    return AccountsChange{.tokens = {{token.id, token}}};
  };
  const Result<std::uint64_t> index = co_await change_accounts(services, request, change);
  if (!index) co_return fail(index);
  JsonTree json = to_json(token, names);
  json["token"] = make_token(token.id, secret);
  co_return answer_with(json, *index, 201);
}

HandlerResult delete_token(const ClusterServices& services, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {});
  if (!parameters) co_return fail(parameters);
  const std::string id = percent_decoded(request.path_arguments.front());
  const auto change = [&id](const Accounts& accounts) -> Result<AccountsChange> {
    const Token* token = accounts.tokens().find(id);
    if (token == nullptr || is_node_key(*token) || is_account_mark(*token))
      return fail(ErrorCode::not_found, "There is no token " + id + ".");
    return AccountsChange{.tokens = {{id, std::nullopt}}};
  };
  const Result<std::uint64_t> index = co_await change_accounts(services, request, change);
  if (!index) co_return fail(index);
  co_return answer_with({{"removed", id}, {"index", *index}}, *index);
}

}  // namespace quorate
