// The table of volumes, with their owners, standbys, lag and size.
#pragma once

#include <string>

#include "clients/cpp/api_client.hpp"

namespace quorate {

// Returns an array of those that the user is an admin of, as GET /v1/volumes describes them.
Result<JsonTree> list_volumes(ApiClient& server);

// Whether no volume that has hosts is down.
bool are_volumes_serving(const JsonTree& volumes);
// Returns a line for each volume that is down, and for each warning.
std::string volume_remarks(const JsonTree& volumes);

// The Compose projects follow, and then those lines.
std::string volume_table(const JsonTree& volumes);

}  // namespace quorate
