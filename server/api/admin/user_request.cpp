#include "server/api/admin/user_request.hpp"

#include "base/util/digest.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMinPasswordBytes = 8;
constexpr std::size_t kMaxPasswordBytes = 1'024;

Result<UserRequest::Limits> decode_limits(const JsonPointer& place, JsonValue& value) {
  Result<JsonValue::Object*> object = expect_object(place, value);
  if (!object) return fail(object);
  UserRequest::Limits limits;
  for (JsonMember& member : **object) {
    const auto limit = member.name == "requests_per_second"   ? &UserLimits::requests_per_second
                       : member.name == "concurrent_requests" ? &UserLimits::concurrent_requests
                       : member.name == "statement_time_ms"   ? &UserLimits::statement_time_ms
                                                              : nullptr;
    if (limit == nullptr) {
      return unknown_field(place, member.name,
                           "requests_per_second, concurrent_requests, statement_time_ms");
    }
    const auto number = expect_integer(place.at(member.name), member.value, 0, UINT32_MAX);
    if (!number) return fail(number);
    limits.emplace_back(limit, static_cast<std::uint32_t>(*number));
  }
  return limits;
}

Result<std::string> decode_password(const JsonPointer& place, JsonValue& value) {
  Result<std::string> password = expect_string(place, value);
  if (!password || (password->size() >= kMinPasswordBytes && password->size() <= kMaxPasswordBytes))
    return password;
  return malformed(place, "must have " + std::to_string(kMinPasswordBytes) + " to " +
                              std::to_string(kMaxPasswordBytes) + " bytes.");
}

}  // namespace

Result<std::string> decode_new_password(JsonValue& body) {
  const JsonPointer root;
  std::string password;
  if (auto decoded = decode_fields(root, body, {{"password", password, decode_password}}); !decoded)
    return fail(decoded);
  if (password.empty()) return malformed(root, "needs the field \"password\".");
  return password;
}

Result<UserRequest> decode_user(JsonValue& body) {
  UserRequest request;
  const Result<void> decoded =
      decode_fields({}, body,
                    {{"role", request.in_main.role, decode_role},
                     {"tables", request.in_main.tables, decode_table_access},
                     {"databases", request.databases, decode_grants},
                     {"limits", request.limits, decode_limits},
                     {"password", request.password, decode_password}});
  if (!decoded) return fail(decoded);
  return request;
}

Result<User> UserRequest::applied_to(const User* former, const std::string& name) const {
  if (former == nullptr && !in_main.role)
    return malformed(JsonPointer(), "needs the field \"role\" for a new user.");
  User user = former == nullptr ? User{.name = name} : *former;
  in_main.apply(user.role, user.tables);
  for (const auto& [limit, value] : limits) user.limits.*limit = value;
  return user;
}

std::string tag_of_user(const User& user, const NamedGrants& grants) {
  std::string bytes = encode(user);
  for (const auto& [name, grant] : grants) bytes += encode(grant);
  return '"' + to_string(digest_of(bytes)) + '"';
}

}  // namespace quorate
