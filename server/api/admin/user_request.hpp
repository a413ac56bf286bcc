// What a request wants to change about a user. What it omits stays as it is.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "server/api/admin/grant_json.hpp"

namespace quorate {

struct UserRequest {
  using Limits = std::vector<std::pair<std::uint32_t UserLimits::*, std::uint32_t>>;

  // Returns the user after the change, with the former password. `former` is null for a new one.
  // Error: malformed_request, for a new user without a role.
  Result<User> applied_to(const User* former, const std::string& name) const;

  PermissionChange in_main;
  Limits limits;
  std::optional<std::string> password;
  std::optional<NamedGrants> databases;
};

// Error: malformed_request.
Result<UserRequest> decode_user(JsonValue& body);
Result<std::string> decode_new_password(JsonValue& body);

// Returns an entity tag, which changes with the user's permissions, limits and password.
std::string tag_of_user(const User& user, const NamedGrants& grants);

}  // namespace quorate
