#include "server/access/database_roles.hpp"

#include <utility>

#include "core/cluster/database_info.hpp"
#include "server/access/jwt_claims.hpp"

namespace quorate {
namespace {

// Returns null if the token does not name the database.
const JwtPerson* claimed_person(const JwtLogin& jwt, DatabaseId id, std::string_view name) {
  if (jwt.databases.empty()) return nullptr;
  auto found = jwt.databases.find(id == kMainDatabase ? kMainName : name);
  if (found == jwt.databases.end() && id != kMainDatabase)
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
      !jwt || (!is_limited && (id == kMainDatabase || user->role == UserRole::admin));
  const std::optional<DatabaseRole> found =
      needs_no_claim || login.is_claimed ? accounts.role_of(login) : std::nullopt;
  const bool is_tenant =
      is_limited || (user->has_had_grant && !allows_anything(user->role, user->tables));
  return Identity{.user = person == nullptr ? user->name : person->name,
                  .role = found ? found->role : UserRole::none,
                  .rights = found ? found->rights : SharedValue<Rights>(Rights{}),
                  .limits = user->limits,
                  .login = std::move(login),
                  .has_role = found.has_value(),
                  .cluster_role = is_tenant ? std::nullopt : std::optional(user->role),
                  .jwt = std::move(jwt)};
}

bool has_role_in(const Accounts& accounts, const Identity& identity, DatabaseId id,
                 std::string_view name) {
  if (identity.is_cluster_admin()) return true;
  if (!identity.login) return false;
  const Result<Identity> there = identity_in(accounts, *identity.login, identity.jwt, id, name);
  return there && there->has_role;
}

OwnDatabases own_databases(const Accounts& accounts, const Identity& identity) {
  OwnDatabases own;
  if (!identity.login) return own;
  const auto consider = [&](std::optional<DatabaseId> id) {
    if (id && *id != kMainDatabase && has_role_in(accounts, identity, *id, ""))
      own.ids.push_back(*id);
  };
  if (identity.jwt) {
    for (const auto& [name, person] : identity.jwt->databases) {
      if (name.starts_with(kClaimedIdPrefix))
        consider(parse_database_id(std::string_view(name).substr(kClaimedIdPrefix.size())));
      else if (name != kMainName && check_database_name(name))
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

}  // namespace quorate
