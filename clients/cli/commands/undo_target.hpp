// Explains why `quorate undo` has found no transaction. Blocks.
#pragma once

#include <string>

#include "clients/cpp/api_client.hpp"

namespace quorate {

// `target` is what the user gave as the id, and `message` the server's error. For an index, the
// text names the ids of the transactions there, each on a line, or else why there are none. It has
// no other control characters.
std::string explain_missing_transaction(ApiClient& server, const std::string& target,
                                        const std::string& message);

}  // namespace quorate
