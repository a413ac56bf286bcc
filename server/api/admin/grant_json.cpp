#include "server/api/admin/grant_json.hpp"

#include <optional>
#include <utility>

#include "core/cluster/database_info.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {

Result<UserRole> decode_role(const JsonPointer& place, JsonValue& value) {
  const Result<std::string> text = expect_string(place, value);
  if (!text) return fail(text);
  if (const std::optional<UserRole> role = parse_role(*text)) return *role;
  return malformed(place, "must be none, read, write, database_admin or admin.");
}

Result<TableAccess> decode_table_access(const JsonPointer& place, JsonValue& value) {
  Result<JsonValue::Object*> object = expect_object(place, value);
  if (!object) return fail(object);
  TableAccess tables;
  for (JsonMember& member : **object) {
    const Result<std::string> text = expect_string(place.at(member.name), member.value);
    if (!text) return fail(text);
    const std::optional<Access> access = parse_access(*text);
    if (!access) return malformed(place.at(member.name), "must be none, read or write.");
    if (!tables.emplace(member.name, *access).second)
      return malformed(place, "names the table " + member.name + " twice.");
  }
  return tables;
}

void PermissionChange::apply(UserRole& present_role, TableAccess& present_tables) const {
  if (role) present_role = *role;
  if (tables) {
    present_tables = *tables;
  } else if (role == UserRole::none) {
    std::erase_if(present_tables, [](const auto& table) { return table.second != Access::none; });
  }
}

Result<PermissionChange> decode_grant_change(const JsonPointer& place, JsonValue& value) {
  PermissionChange change;
  const Result<void> decoded = decode_fields(
      place, value,
      {{"role", change.role, decode_role}, {"tables", change.tables, decode_table_access}});
  if (!decoded) return fail(decoded);
  if (!change.role && !change.tables)
    return malformed(place, "needs the field \"role\" or \"tables\".");
  if (change.role) change.role = role_in_database(*change.role);
  return change;
}

Result<Grant> decode_grant(const JsonPointer& place, JsonValue& value) {
  const Result<PermissionChange> change = decode_grant_change(place, value);
  if (!change) return fail(change);
  if (!change->role) return malformed(place, "needs the field \"role\".");
  Grant grant;
  change->apply(grant.role, grant.tables);
  return grant;
}

Result<NamedGrants> decode_grants(const JsonPointer& place, JsonValue& value) {
  Result<JsonValue::Object*> object = expect_object(place, value);
  if (!object) return fail(object);
  NamedGrants grants;
  for (JsonMember& member : **object) {
    if (auto valid = check_name_for_grant(member.name); !valid)
      return malformed(place.at(member.name), "cannot be used. " + valid.error().message);
    Result<Grant> grant = decode_grant(place.at(member.name), member.value);
    if (!grant) return fail(grant);
    grants.emplace(member.name, std::move(*grant));
  }
  return grants;
}

Result<void> check_name_for_grant(const std::string& name) {
  if (auto valid = check_database_name(name); !valid || is_catalog_name(name)) return valid;
  return fail(
      ErrorCode::malformed_request,
      "The permissions in main are the user's own \"role\" and \"tables\". An admin there is "
      "an admin of the cluster, and a database_admin one of main alone.");
}

JsonTree table_access_json(const TableAccess& tables) {
  JsonTree json = JsonTree::object();
  for (const auto& [table, access] : tables) json[table] = to_string(access);
  return json;
}

JsonTree grant_json(const Grant& grant) {
  return {{"role", to_string(grant.role)}, {"tables", table_access_json(grant.tables)}};
}

// Appends, because the object keeps its order, and so would search all members for each name.
JsonTree grants_json(const NamedGrants& grants) {
  JsonTree::object_t members;
  members.reserve(grants.size());
  for (const auto& [name, grant] : grants) members.emplace_back(name, grant_json(grant));
  return members;
}

NamedGrants named_grants(const UserGrants& grants, const DatabaseNames& names) {
  NamedGrants named;
  grants.for_each([&](DatabaseId id, const Grant& grant) {
    if (const auto name = names.find(id); name != names.end()) named.emplace(name->second, grant);
    return true;
  });
  return named;
}

}  // namespace quorate
