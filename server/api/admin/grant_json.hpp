// Reads and writes a user's permissions in databases as JSON. Errors are malformed_request.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "base/json/json_tree.hpp"
#include "base/json/json_value.hpp"
#include "core/cluster/accounts.hpp"
#include "server/api/admin/database_names.hpp"
#include "server/json/json_pointer.hpp"

namespace quorate {

// By the name of the database. Their keys are not set.
using NamedGrants = std::map<std::string, Grant>;

Result<UserRole> decode_role(const JsonPointer& place, JsonValue& value);
Result<TableAccess> decode_table_access(const JsonPointer& place, JsonValue& value);
// What a request says about a user's permissions in one database.
struct PermissionChange {
  // Leaves what is omitted as it is. But the role `none` ends all exceptions that allow something.
  void apply(UserRole& present_role, TableAccess& present_tables) const;

  std::optional<UserRole> role = {};
  std::optional<TableAccess> tables = {};
};

// Both decode {"role", "tables"}. The second requires the role.
Result<PermissionChange> decode_grant_change(const JsonPointer& place, JsonValue& value);
Result<Grant> decode_grant(const JsonPointer& place, JsonValue& value);
Result<NamedGrants> decode_grants(const JsonPointer& place, JsonValue& value);
// Accepts the name of any database but `main`.
Result<void> check_name_for_grant(const std::string& name);

JsonTree table_access_json(const TableAccess& tables);
JsonTree grant_json(const Grant& grant);
JsonTree grants_json(const NamedGrants& grants);

// Leaves out the grants for databases that have no name.
NamedGrants named_grants(const UserGrants& grants, const DatabaseNames& names);

}  // namespace quorate
