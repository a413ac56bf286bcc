#include "clients/cpp/login_of_root.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>

#include "base/secrets/root_login.hpp"

namespace quorate {

void take_login_of_root(ClientOptions& options) {
  if (::geteuid() != 0) return;
  std::optional<RootLogin> login;
  for (const char* const directory : kServiceRuntimeDirectories) {
    if (!login) login = RootLogin::read(directory);
  }
  if (!login) return;
  options.url = login->url;
  options.authorities = login->authorities;
  options.authorization = "Bearer " + login->token;
  options.is_of_root = true;
  options.keeps_members = false;
  // sudo has dropped QUORATE_URL, which may have named another cluster.
  if (std::getenv("SUDO_USER") != nullptr)
    std::cerr << "quorate: using the cluster of this machine's node, at " << login->url << "\n";
}

bool is_node_only_for_root() {
  return ::geteuid() != 0 &&
         std::ranges::any_of(kServiceRuntimeDirectories,
                             [](const char* directory) { return ::access(directory, F_OK) == 0; });
}

bool needs_no_login(const std::string& url, const std::string& authorities) {
  const Result<FetchedResponse> response = fetch({.url = url + "/v1/databases?limit=1",
                                                  .authorities = authorities,
                                                  .time = std::chrono::seconds(1)});
  return response && response->status == 200 &&
         JsonTree::parse(response->body, nullptr, false).contains("databases");
}

}  // namespace quorate
