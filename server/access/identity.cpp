#include "server/access/identity.hpp"

namespace quorate {

Result<void> check_permission(const Identity& identity, Permission needed) {
  switch (needed) {
    case Permission::none:
    case Permission::status:
    case Permission::login:
    case Permission::user: return {};
    case Permission::all_tables:
      if (!identity.rights || identity.rights->everywhere(Access::read)) return {};
      return fail(ErrorCode::not_permitted, "This takes the right to read all tables, which user " +
                                                identity.user + " does not have.");
    case Permission::database_admin:
      if (identity.role == UserRole::admin) return {};
      break;
    case Permission::admin:
      if (identity.is_cluster_admin()) return {};
      if (identity.cluster_role && identity.role != UserRole::admin) break;
      return fail(ErrorCode::not_permitted,
                  "Only an admin of the cluster may do this, and this login of user " +
                      identity.user + " is limited to some databases.");
  }
  return fail(ErrorCode::not_permitted, "Only an admin may do this, and user " + identity.user +
                                            " has the role " +
                                            std::string(to_string(identity.role)) + ".");
}

}  // namespace quorate
