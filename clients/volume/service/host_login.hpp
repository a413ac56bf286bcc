// The login that `--service` gives a host: a token for its volume alone.
//
// Threads: any. Calls block. Errors: those of ApiClient.
#pragma once

#include <string>

#include "clients/cpp/api_client.hpp"

namespace quorate::volume {

struct HostLogin {
  // With the URLs of all nodes.
  ClientOptions options;
  // Empty if no token was created.
  std::string token_id = {};
};

// Creates the volume's database if it is missing. A cluster that asks for no login gets no user,
// and a token that may not create others is passed on as it is.
Result<HostLogin> create_host_login(ApiClient& server, const std::string& volume);

// Revokes the tokens that this machine has got for the volume, except one.
Result<void> revoke_host_logins(ApiClient& server, const std::string& volume,
                                const std::string& kept_id = {});

}  // namespace quorate::volume
