// Who sends a request, and what they may do.
#pragma once

#include <optional>
#include <string>

#include "core/cluster/accounts.hpp"

namespace quorate {

struct JwtLogin;

struct Identity {
  // Empty if nobody needs to log in. For a token with a role, it is not the user of `login`.
  std::string user;
  // This and `rights` are for the request's database, which is `main` for a route of the cluster.
  UserRole role = UserRole::admin;
  // nullopt: everything.
  SharedValue<Rights> rights = {};
  UserLimits limits = {};
  // nullopt if there are no users, or if it does not depend on them.
  SharedValue<Login> login = {};
  // If not, the request's database must look like one that does not exist.
  bool has_role = true;
  // Their role in `main`. nullopt for a tenant, who has a role in some databases and none in the
  // cluster: by their role, their grants, their token or its claims.
  std::optional<UserRole> cluster_role = UserRole::admin;
  // Only for a token of an identity provider.
  SharedValue<JwtLogin> jwt = {};
  // See account_marks.hpp.
  std::string account_mark = {};

  bool is_cluster_admin() const { return role == UserRole::admin && cluster_role == role; }
};

// What a request needs.
enum class Permission {
  // Nobody has to log in.
  none,
  // It shows how the nodes are. Any user may send it and, until it is known who that is, anybody on
  // this machine.
  status,
  // Any user may send it. The handler decides what they get.
  login,
  // Any user with a role in its database may send it. The engine checks the rights to each table
  // that it touches.
  user,
  // It reads all tables.
  all_tables,
  // It takes an admin of its database.
  database_admin,
  // It takes an admin of the cluster.
  admin,
};

inline bool is_of_admins(Permission needed) {
  return needed == Permission::database_admin || needed == Permission::admin;
}

// Error: not_permitted.
Result<void> check_permission(const Identity& identity, Permission needed);

}  // namespace quorate
