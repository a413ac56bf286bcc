#include "server/access/jwt_claims.hpp"

#include <algorithm>

#include "base/json/json_tree.hpp"
#include "core/cluster/database_info.hpp"

namespace quorate {
namespace {

// How far the clocks of the provider and of this machine may differ.
constexpr std::int64_t kClockSkewS = 60;
constexpr std::int64_t kNeverS = 1'000'000'000'000'000;
// OpenID Connect Core §2.
constexpr std::size_t kMaxSubjectBytes = 255;

std::unexpected<Error> wrong_claims(std::string message) {
  return fail(ErrorCode::malformed_request, std::move(message));
}

// Returns null if it is absent. Dots lead into objects, unless they are part of a name, as in
// Auth0's "https://app.example/roles".
const JsonTree& claim_at(const JsonTree& claims, const std::string& path) {
  static const JsonTree absent;
  if (const auto whole = claims.find(path); whole != claims.end()) return *whole;
  for (std::size_t dot = path.find('.'); dot != std::string::npos; dot = path.find('.', dot + 1)) {
    const auto outer = claims.find(path.substr(0, dot));
    if (outer != claims.end()) return claim_at(*outer, path.substr(dot + 1));
  }
  return absent;
}

// Whether the claim is the value, or a list with it.
bool claim_has(const JsonTree& claim, const std::string& value) {
  const auto is_value = [&](const JsonTree& each) { return each == value; };
  return claim.is_array() ? std::ranges::any_of(claim, is_value) : is_value(claim);
}

// Returns seconds, which may have a fraction; `otherwise` if the claim is no number.
std::int64_t time_of_claim(const JsonTree& claim, std::int64_t otherwise) {
  if (!claim.is_number()) return otherwise;
  return static_cast<std::int64_t>(
      std::clamp(claim.get<double>(), 0.0, static_cast<double>(kNeverS)));
}

Result<void> check_audience(const JsonTree& claims, const std::string& audience) {
  // Cognito's access tokens name only their client, unless they are bound to a resource.
  const bool names_client = !claims.contains("aud") && claim_at(claims, "token_use") == "access";
  const JsonTree& named = claim_at(claims, names_client ? "client_id" : "aud");
  if (claim_has(named, audience)) return {};
  return wrong_claims("The token is for another audience than --jwt-audience: " + to_text(named) +
                      ".");
}

// "ro" or "rw", by namespace.
using NamespaceAccess = std::map<std::string, std::string>;

// `p` lists namespaces for each kind of access. Older tokens have the access in `a` and the
// namespace in `id`. Without either, the token is for `own`, the namespace that stands for `main`.
Result<NamespaceAccess> libsql_access(const JsonTree& claims, const std::string& own) {
  NamespaceAccess found;
  if (const JsonTree& scopes = claim_at(claims, "p"); !scopes.is_null()) {
    for (const std::string kind : {"rw", "rwa", "ro", "roa"}) {
      // A single text is iterated like a list with it.
      const JsonTree& names = claim_at(scopes, kind + ".ns");
      if (names.is_object()) continue;
      for (const JsonTree& name : names) {
        if (name.is_string()) found.emplace(name.get<std::string>(), kind.substr(0, 2));
      }
    }
    return found;
  }
  const JsonTree& id = claim_at(claims, "id");
  if (!id.is_null() && !id.is_string()) return found;
  const JsonTree& access = claim_at(claims, "a");
  if (!access.is_null() && access != "ro" && access != "rw")
    return wrong_claims("The token's claim a must be ro or rw.");
  found.emplace(id.is_null() ? own : id.get<std::string>(),
                access.is_null() ? "rw" : access.get<std::string>());
  return found;
}

bool has_role(const JsonTree& claims, const JwtRole& role) {
  if (role.claim.empty()) return true;
  const JsonTree& claim = claim_at(claims, role.claim);
  if (claim.is_boolean() || claim.is_number_integer()) return to_text(claim) == role.value;
  // Scopes are one text, with spaces between them (RFC 8693 §4.2).
  if ((role.claim == "scope" || role.claim == "scp") && claim.is_string())
    return (' ' + claim.get<std::string>() + ' ').contains(' ' + role.value + ' ');
  return claim_has(claim, role.value);
}

// A line feed would let one subject spell the stored idempotency keys of another.
bool is_subject(const std::string& text) {
  const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7F; };
  return !text.empty() && text.size() <= kMaxSubjectBytes && std::ranges::none_of(text, is_control);
}

Result<JwtPerson> choose_user(const JsonTree& claims, const JwtOptions& options) {
  const JsonTree& claim = claim_at(claims, options.user_claim);
  const bool is_nameless = options.format == JwtFormat::libsql && claim.is_null();
  const std::string subject = claim.is_string() ? claim.get<std::string>() : "";
  if (!is_nameless && !is_subject(subject)) {
    return wrong_claims("The token has no claim " + options.user_claim +
                        " with a text of 1 to 255 bytes and no control characters.");
  }
  if (options.roles.empty()) return JwtPerson{.name = subject, .user = subject};
  const auto role =
      std::ranges::find_if(options.roles, [&](const auto& each) { return has_role(claims, each); });
  if (role == options.roles.end())
    return wrong_claims("The token is valid, but its claims match no --jwt-role.");
  return JwtPerson{.name = is_nameless ? "libsql:" + role->user : "jwt:" + subject,
                   .user = role->user};
}

Result<JwtLogin> oidc_login(const JsonTree& claims, const JwtOptions& options) {
  if (auto meant = check_audience(claims, options.audience); !meant) return fail(meant);
  const Result<JwtPerson> person = choose_user(claims, options);
  if (!person) return fail(person);
  JwtLogin login{.person = *person};
  if (options.database_claim.empty()) return login;
  const JsonTree& claim = claim_at(claims, options.database_claim);
  login.is_limited = true;
  for (const JsonTree& name : claim) {
    if (claim.is_object() || !name.is_string()) {
      return wrong_claims("The token's claim " + options.database_claim +
                          " must be the name of a database, or a list of names.");
    }
    login.databases.emplace(name.get<std::string>(), *person);
  }
  return login;
}

// The kind of access, and so the user, may differ between namespaces.
Result<JwtLogin> libsql_login(JsonTree claims, const JwtOptions& options) {
  const std::string own = options.audience.empty() ? "default" : options.audience;
  if (claims.contains("aud")) {
    if (auto meant = check_audience(claims, own); !meant) return fail(meant);
  }
  const Result<NamespaceAccess> namespaces = libsql_access(claims, own);
  if (!namespaces) return fail(namespaces);
  JwtLogin login{.is_limited = true,
                 .refusal_in_main = "The token gives no access to the namespace " + own + "."};
  const bool is_nameless = claim_at(claims, options.user_claim).is_null();
  for (const auto& [name, access] : *namespaces) {
    claims["a"] = access;
    Result<JwtPerson> person = choose_user(claims, options);
    if (name == own) {
      login.is_limited = !person;
      login.refusal_in_main = person ? "" : person.error().message;
      if (person) login.person = std::move(*person);
    } else if (person && is_catalog_name(name)) {
      // Tenants must not use up each other's limits.
      if (is_nameless) person->name += ':' + name;
      login.databases.emplace(name, std::move(*person));
    }
  }
  if (!login.is_limited) return login;
  if (login.databases.empty()) return wrong_claims(login.refusal_in_main);
  login.person = login.databases.begin()->second;
  return login;
}

}  // namespace

Result<JwtLogin> login_of_claims(const SignedToken& token, const JwtOptions& options,
                                 std::int64_t now_s) {
  JsonTree claims = JsonTree::parse(token.payload, nullptr, false);
  if (!claims.is_object()) return wrong_claims("The token has no claims.");
  const bool is_libsql = options.format == JwtFormat::libsql;
  const JsonTree& expiry = claim_at(claims, "exp");
  if (!is_libsql && expiry.is_null()) return wrong_claims("The token has no claim exp.");
  const std::int64_t expires_s = expiry.is_null() ? kNeverS : time_of_claim(expiry, 0);
  if (expires_s + kClockSkewS <= now_s) return wrong_claims("The token has expired.");
  if (claims.contains("nbf") && time_of_claim(claims["nbf"], kNeverS) > now_s + kClockSkewS)
    return wrong_claims("The token is not valid yet.");
  const JsonTree& issuer = claim_at(claims, "iss");
  if ((!is_libsql || !options.issuer.empty()) && issuer != options.issuer) {
    return wrong_claims("The token is from another issuer than --jwt-issuer: " + to_text(issuer) +
                        ".");
  }
  if (is_libsql && token.algorithm.key_type != "OKP")
    return wrong_claims("libSQL's tokens use EdDSA.");
  Result<JwtLogin> login =
      is_libsql ? libsql_login(std::move(claims), options) : oidc_login(claims, options);
  if (login) login->expires_s = expires_s;
  return login;
}

}  // namespace quorate
