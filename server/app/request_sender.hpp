// Finds out who has sent a request, where its headers do not simply say so.
#pragma once

#include <string>
#include <vector>

#include "server/http/http_message.hpp"

namespace quorate {

// Returns the client's address. Each proxy appends the address that it was called from, so the last
// one that is no trusted proxy's is the first that can be believed.
std::string client_of(const HttpRequest& request, const std::vector<std::string>& proxies);

// Moves a token to the Authorization header from where browsers have to put it.
void take_browser_token(HttpRequest& request);

}  // namespace quorate
