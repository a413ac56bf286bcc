#include "server/access/database_roles.hpp"

#include <algorithm>
#include <utility>

#include "core/cluster/database_info.hpp"
#include "core/coordinator/database_directory.hpp"
#include "server/access/account_marks.hpp"
#include "server/access/jwt_claims.hpp"

namespace quorate {
namespace {

// Returns null if the token does not name the database.
const JwtPerson* claimed_person(const JwtLogin& jwt, DatabaseId id, std::string_view name) {
  if (jwt.databases.empty()) return nullptr;
  auto found = jwt.databases.find(uses_grants(id) ? name : kMainName);
  if (found == jwt.databases.end() && uses_grants(id))
    found = jwt.databases.find(std::string(kClaimedIdPrefix) + database_id_text(id));
  return found == jwt.databases.end() ? nullptr : &found->second;
}

std::optional<DatabaseId> limit_of_token(const Accounts& accounts, const Login& login) {
  const Token* token = accounts.tokens().find(login.token);
  return token == nullptr ? std::nullopt : token->database;
}

}  // namespace

Result<Identity> identity_in(const Accounts& accounts, Login login, SharedValue<JwtLogin> jwt,
                             DatabaseId id, std::string_view name) {
  const JwtPerson* claimed = jwt ? claimed_person(*jwt, id, name) : nullptr;
  const JwtPerson* person = claimed == nullptr && jwt ? &jwt->person : claimed;
  if (person != nullptr) login.user = person->user;
  const User* user = accounts.users().find(login.user);
  if (user == nullptr) return fail(ErrorCode::not_found, "There is no user " + login.user + ".");
  login.accounts_version = accounts.version();
  login.database = id;
  login.is_claimed = claimed != nullptr;

  const bool is_limited = jwt ? jwt->is_limited || login.user != jwt->person.user
                              : limit_of_token(accounts, login).has_value();
  const bool needs_no_claim =
      !jwt || (!is_limited && (!uses_grants(id) || user->role == UserRole::admin));
  const std::optional<DatabaseRole> found =
      needs_no_claim || login.is_claimed ? accounts.role_of(login) : std::nullopt;
  const bool is_tenant = is_limited || user->role == UserRole::database_admin ||
                         (user->has_had_grant && !allows_anything(user->role, user->tables));
  const bool is_own_name = person == nullptr || person->name == user->name;
  return Identity{.user = person == nullptr ? user->name : person->name,
                  .role = found ? found->role : UserRole::none,
                  .rights = found ? found->rights : SharedValue<Rights>(Rights{}),
                  .limits = user->limits,
                  .login = std::move(login),
                  .has_role = found.has_value(),
                  .cluster_role = is_tenant ? std::nullopt : std::optional(user->role),
                  .jwt = std::move(jwt),
                  .account_mark = is_own_name ? account_mark(accounts, user->name) : ""};
}

namespace {

// Returns the client's identity in that database, or nullopt if they have no role there.
std::optional<Identity> identity_with_role_in(const Accounts& accounts, const Identity& identity,
                                              DatabaseId id, std::string_view name) {
  if (!identity.login) return std::nullopt;
  Result<Identity> there = identity_in(accounts, *identity.login, identity.jwt, id, name);
  if (!there || !there->has_role) return std::nullopt;
  return std::move(*there);
}

}  // namespace

bool has_role_in(const Accounts& accounts, const Identity& identity, DatabaseId id,
                 std::string_view name) {
  return identity.is_cluster_admin() || identity_with_role_in(accounts, identity, id, name);
}

bool is_admin_of(const Accounts& accounts, const Identity& identity, DatabaseId id,
                 std::string_view name) {
  if (identity.is_cluster_admin()) return true;
  const std::optional<Identity> there = identity_with_role_in(accounts, identity, id, name);
  return there && check_permission(*there, Permission::database_admin);
}

OwnDatabases own_databases(const Accounts& accounts, const Identity& identity) {
  OwnDatabases own;
  if (!identity.login) return own;
  const auto consider = [&](std::optional<DatabaseId> id) {
    if (id && uses_grants(*id) && has_role_in(accounts, identity, *id, "")) own.ids.push_back(*id);
  };
  if (identity.jwt) {
    for (const auto& [name, person] : identity.jwt->databases) {
      if (name.starts_with(kClaimedIdPrefix))
        consider(parse_database_id(std::string_view(name).substr(kClaimedIdPrefix.size())));
      else if (is_catalog_name(name))
        own.names.push_back(name);
    }
  } else if (const std::optional<DatabaseId> only = limit_of_token(accounts, *identity.login)) {
    consider(only);
  } else {
    accounts.grants_of(identity.login->user).for_each([&](DatabaseId id, const Grant& grant) {
      if (allows_anything(grant.role, grant.tables)) own.ids.push_back(id);
      return true;
    });
  }
  return own;
}

std::string no_role_in_main(OwnDatabases own, const DatabaseDirectory* directory) {
  constexpr std::size_t kMaxNames = 10;
  for (const DatabaseId id : own.ids) {
    if (directory == nullptr || own.names.size() > kMaxNames) break;
    if (auto info = directory->known_database(id)) own.names.push_back(std::move(info->name));
  }
  std::ranges::sort(own.names);
  std::string message = "This login has no permissions in main.";
  if (own.names.empty()) return message + " GET /v1/databases lists its databases.";
  message += " Its databases: " + own.names.front();
  for (std::size_t i = 1; i < std::min(own.names.size(), kMaxNames); ++i)
    message += ", " + own.names[i];
  if (own.names.size() > kMaxNames) message += " and more";
  return message + ". Choose one with --database NAME, or with /db/NAME before the path.";
}

}  // namespace quorate
