#include "config/access_settings.hpp"

#include <ranges>

#include "config/setting_makers.hpp"
#include "core/cluster/accounts.hpp"

namespace quorate {
namespace {

Applied apply_trusted_proxies(ServeConfig& config, std::string_view given) {
  for (const auto part : std::views::split(given, ',')) {
    const std::string_view address(part);
    if (address.find_first_not_of("0123456789abcdefABCDEF.:") != std::string_view::npos ||
        address.empty())
      return std::unexpected("must be IP addresses, separated by commas");
    config.http.trusted_proxies.emplace_back(address);
  }
  return {};
}

// The environment separates rules by commas, so no fragment of a rule may pass for one that matches
// all tokens.
Applied apply_jwt_role(ServeConfig& config, std::string_view given) {
  const std::size_t colon = given.find(':');
  const std::string_view condition = given.substr(colon + 1);
  const std::size_t equals = condition.find('=');
  JwtRole role{.user = std::string(given.substr(0, colon))};
  if (equals != std::string_view::npos) {
    role.claim = condition.substr(0, equals);
    role.value = condition.substr(equals + 1);
  }
  const bool has_condition = condition == "*" || (!role.claim.empty() && !role.value.empty());
  if (!is_user_name(role.user) || !has_condition)
    return std::unexpected("must be USER:CLAIM=VALUE, or USER:* for all tokens");
  config.jwt.roles.push_back(std::move(role));
  return {};
}

Applied apply_jwt_format(ServeConfig& config, std::string_view given) {
  if (given != "oidc" && given != "libsql") return std::unexpected("must be oidc or libsql");
  config.jwt.format = given == "oidc" ? JwtFormat::oidc : JwtFormat::libsql;
  return {};
}

void add_jwt_settings(std::vector<Setting>& settings, const std::string& group) {
  settings.push_back(text(
      "jwt-keys", group, "FILE|URL", [](ServeConfig& c) -> auto& { return c.jwt.keys; },
      "Accept signed tokens (JWT) of an identity provider, with its public keys: a JSON Web Key "
      "Set, or Ed25519 keys as libSQL accepts them."));
  settings.push_back(text(
      "jwt-issuer", group, "TEXT", [](ServeConfig& c) -> auto& { return c.jwt.issuer; },
      "The required iss claim of these tokens."));
  settings.push_back(text(
      "jwt-audience", group, "TEXT", [](ServeConfig& c) -> auto& { return c.jwt.audience; },
      "The value that the aud claim of these tokens must equal or contain. For Cognito, the app "
      "client's id; for libSQL, the namespace."));
  settings.push_back(text(
      "jwt-user-claim", group, "NAME", [](ServeConfig& c) -> auto& { return c.jwt.user_claim; },
      "The claim that says who has logged in. Without --jwt-role, it must name a user."));
  settings.push_back(text(
      "jwt-database-claim", group, "NAME",
      [](ServeConfig& c) -> auto& { return c.jwt.database_claim; },
      "The claim that names the database, or lists the databases, that a token is valid for. A "
      "token without it reaches none."));
  settings.push_back({.name = "jwt-role",
                      .group = group,
                      .value_name = "USER:CLAIM=VALUE",
                      .documentation =
                          "Tokens whose claim is or contains the value get the permissions "
                          "and limits of this user; with USER:*, all do. Repeat it "
                          "for more roles: the first that matches counts.",
                      .default_text = {},
                      .is_list = true,
                      .apply = apply_jwt_role});
  settings.push_back({.name = "jwt-format",
                      .group = group,
                      .value_name = "oidc|libsql",
                      .documentation =
                          "libsql accepts the tokens of libSQL's server, which need no "
                          "issuer, audience, subject or expiry.",
                      .default_text = "oidc",
                      .apply = apply_jwt_format});
}

}  // namespace

void add_access_settings(std::vector<Setting>& settings) {
  const std::string group = "Security";
  settings.push_back(
      {.name = "insecure",
       .group = group,
       .value_name = "",
       .documentation = "Disables authentication: any client has full access. Otherwise, clients "
                        "must log in once a user exists, and always if other machines can connect; "
                        "a new cluster then saves its first admin's token in admin-token.key.",
       .default_text = {},
       .is_switch = true,
       .apply = boolean_setter([](ServeConfig& c) -> auto& { return c.insecure; })});
  settings.push_back(text(
      "admin-token-file", group, "FILE", [](ServeConfig& c) -> auto& { return c.admin_token_file; },
      "A file with a token of your own, at least 20 characters, that is always an admin's."));
  settings.push_back(text(
      "tls-cert", group, "FILE", [](ServeConfig& c) -> auto& { return c.http.tls.certificate; },
      "Serve HTTPS instead of HTTP, with this certificate and its chain (PEM). The "
      "file is read again when it changes. `quorate certs` creates one."));
  settings.push_back(text(
      "tls-key", group, "FILE", [](ServeConfig& c) -> auto& { return c.http.tls.key; },
      "The private key of --tls-cert (PEM)."));
  settings.push_back(text(
      "tls-client-ca", group, "FILE",
      [](ServeConfig& c) -> auto& { return c.http.tls.client_authorities; },
      "Clients may log in with a certificate from one of these CAs (PEM). Its common name "
      "is the user's."));
  settings.push_back(text(
      "peer-cert", group, "FILE",
      [](ServeConfig& c) -> auto& { return c.cluster.member.certificate; },
      "The certificate of this node (PEM), whose common name is its --node-id. Nodes that other "
      "machines can reach talk to each other with TLS only."));
  settings.push_back(text(
      "peer-key", group, "FILE", [](ServeConfig& c) -> auto& { return c.cluster.member.key; },
      "The private key of --peer-cert (PEM)."));
  settings.push_back(text(
      "peer-ca", group, "FILE", [](ServeConfig& c) -> auto& { return c.cluster.member.authority; },
      "The CA that signs the certificates of all nodes (PEM)."));
  settings.push_back(text(
      "ca-key", group, "FILE", [](ServeConfig& c) -> auto& { return c.authority_key_file; },
      "The private key of --peer-ca (PEM). With it, this node renews its certificates, and new "
      "nodes need a join token. `quorate cluster init` and `join` set it."));
  settings.push_back({.name = "trusted-proxies",
                      .group = group,
                      .value_name = "IP,...",
                      .documentation =
                          "Proxies whose X-Forwarded-For header is trusted, for logs and "
                          "for slowing down failed logins.",
                      .default_text = {},
                      .is_list = true,
                      .is_live = true,
                      .apply = apply_trusted_proxies});
  add_jwt_settings(settings, group);
  settings.push_back(text(
      "audit-log", group, "FILE", [](ServeConfig& c) -> auto& { return c.audit_log; },
      "Where to record logins and changes of users, nodes and mode, and restores. By default, the "
      "server's log."));
}

}  // namespace quorate
