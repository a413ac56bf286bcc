// Who sends a request, and what they may do.
#pragma once

#include <string>

#include "core/cluster/accounts.hpp"

namespace quorate {

struct Identity {
  // Empty if nobody needs to log in. For a token with a role, it is not the user of `login`.
  std::string user;
  UserRole role = UserRole::admin;
  // nullopt: everything.
  SharedValue<Rights> rights = {};
  UserLimits limits = {};
  // nullopt if there are no users, or if it does not depend on them.
  SharedValue<Login> login = {};
};

// What a request needs.
enum class Permission {
  // Nobody has to log in.
  none,
  // It shows how the nodes are. Any user may send it and, until it is known who that is, anybody on
  // this machine.
  status,
  // Any user may send it. The engine checks the rights to each table that it touches.
  user,
  // It reads all tables.
  all_tables,
  admin,
};

// Error: not_permitted.
Result<void> check_permission(const Identity& identity, Permission needed);

}  // namespace quorate
