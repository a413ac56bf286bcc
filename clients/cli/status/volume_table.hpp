// The table of volumes, with their owners, standbys, lag and size.
#pragma once

#include <string>

#include "clients/cpp/api_client.hpp"

namespace quorate {

// Returns an array of those that the user is an admin of, as GET /v1/volumes describes them.
Result<JsonTree> list_volumes(ApiClient& server);

std::string volume_table(const JsonTree& volumes);

}  // namespace quorate
