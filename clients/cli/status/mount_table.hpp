// The mounts in `quorate status`.
#pragma once

#include <cstddef>
#include <string>

#include "clients/cpp/api_client.hpp"

namespace quorate {

// Returns an empty text if there are none, or if the server does not tell this user.
std::string draw_mounts(ApiClient& server, std::size_t width);

}  // namespace quorate
