#include "clients/volume/service/host_login.hpp"

#include <filesystem>
#include <fstream>

#include "base/util/digest.hpp"
#include "base/util/error_reason.hpp"
#include "clients/cpp/database_list.hpp"
#include "clients/cpp/login_of_root.hpp"
#include "clients/fuse/mount_lease.hpp"
#include "protocol/volumes/host_user.hpp"

namespace quorate::volume {
namespace {

// Several machines may have one name. The id itself is not to be published.
std::string note_of_machine() {
  constexpr std::size_t kMarkLength = 8;
  std::string id;
  std::ifstream("/etc/machine-id") >> id;
  const std::string mark = to_string(digest_of("quorate " + id)).substr(0, kMarkLength);
  return "the service on " + fuse::host_name() + " (" + mark + ")";
}

Result<std::string> urls_of_all_nodes(ApiClient& server) {
  const Result<JsonTree> cluster = server.learn_nodes();
  if (!cluster) return fail(cluster);
  std::string urls = server.options.url;
  // Given URLs may be those of a proxy, and the host learns the others.
  if (!server.options.is_of_root) return urls;
  const std::string scheme = urls.substr(0, urls.find(':') + 1);
  for (const JsonTree& node : cluster->at("nodes")) {
    const std::string url = node.value("url", "");
    if (url.starts_with(scheme) && url != server.options.url) urls += "," + url;
  }
  return urls;
}

Result<JsonTree> create_volume_token(ApiClient& server, const std::string& volume) {
  const std::string user = std::string("/v1/users/") + kHostUser;
  Result<JsonTree> known = server.send("GET", user);
  if (!known && known.error().code != ErrorCode::not_found) return known;
  const Result<JsonTree> created = server.send("PUT", path_of_database(volume), JsonTree::object());
  if (!created && created.error().reason != ErrorReason::database_exists) return created;
  const JsonTree grant{{"role", "admin"}};
  // A new user gets the grant in the same change, and so is never one of the cluster.
  Result<JsonTree> granted =
      known ? server.send("PUT", user + "/databases/" + url_encoded(volume), grant)
            : server.send("PUT", user, {{"role", "none"}, {"databases", {{volume, grant}}}});
  if (!granted) return granted;
  return server.send("POST", "/v1/tokens",
                     {{"user", kHostUser}, {"note", note_of_machine()}, {"database", volume}});
}

}  // namespace

Result<HostLogin> create_host_login(ApiClient& server, const std::string& volume) {
  const ClientOptions& given = server.options;
  const Result<std::string> urls = urls_of_all_nodes(server);
  if (!urls) return fail(urls);
  HostLogin login{.options = {.url = *urls}};
  if (std::error_code ignored; !given.authorities.empty())
    login.options.authorities = std::filesystem::absolute(given.authorities, ignored);
  // A first user would make all clients log in.
  if (given.authorization.empty() || needs_no_login(server.url(), given.authorities)) return login;
  const Result<JsonTree> token = create_volume_token(server, volume);
  if (token) {
    login.options.authorization = "Bearer " + token->value("token", "");
    login.token_id = token->value("id", "");
    return login;
  }
  if (token.error().code != ErrorCode::not_permitted || !given.authorization.starts_with("Bearer "))
    return fail(token);
  login.options.authorization = given.authorization;
  return login;
}

Result<void> revoke_host_logins(ApiClient& server, const std::string& volume,
                                const std::string& kept_id) {
  const Result<JsonTree> listed = server.send("GET", "/v1/tokens");
  if (!listed) return fail(listed);
  for (const JsonTree& token : listed->value("tokens", JsonTree::array())) {
    const std::string id = token.value("id", "");
    if (token.value("user", "") != kHostUser || token.value("database", "") != volume ||
        !token.value("note", "").starts_with(note_of_machine()) || id == kept_id)
      continue;
    if (auto revoked = server.send("DELETE", "/v1/tokens/" + url_encoded(id)); !revoked)
      return fail(revoked);
  }
  return {};
}

}  // namespace quorate::volume
