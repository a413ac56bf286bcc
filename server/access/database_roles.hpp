// Decides what a client who has logged in may do in each database: by their user's grants, and by
// what their token is limited to. Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/cluster/accounts.hpp"
#include "server/access/identity.hpp"

namespace quorate {

class DatabaseDirectory;

// Returns who they are in one database, whose name may be empty for `main`. With `jwt`, that
// chooses the user of `login`. Error: not_found, if there is no such user.
Result<Identity> identity_in(const Accounts& accounts, Login login, SharedValue<JwtLogin> jwt,
                             DatabaseId id, std::string_view name);

// Whether a client who has logged in for `main` has a role in another database.
bool has_role_in(const Accounts& accounts, const Identity& identity, DatabaseId id,
                 std::string_view name);

// The same for the role of an admin.
bool is_admin_of(const Accounts& accounts, const Identity& identity, DatabaseId id,
                 std::string_view name);

// The databases besides `main` in which a client has a role. They may not exist.
struct OwnDatabases {
  std::vector<DatabaseId> ids = {};
  // Those that an identity provider has named. has_role_in() has the last word on them.
  std::vector<std::string> names = {};
};

// Not for an admin of the cluster, who has all.
OwnDatabases own_databases(const Accounts& accounts, const Identity& identity);

// Returns the message for a client without a role in `main`, with the names of their first few
// databases as far as `directory` knows them. That may be null.
std::string no_role_in_main(OwnDatabases own, const DatabaseDirectory* directory);

}  // namespace quorate
