// Stores a service's options with its volume, and gets them on another machine.
//
// Threads: any. Calls block.
#pragma once

#include "clients/cpp/api_client.hpp"
#include "clients/volume/link/stored_options.hpp"

namespace quorate::volume {

// Errors: not_found, with advice, if none are stored; those of ApiClient.
Result<StoredOptions> fetch_stored_options(ApiClient& server, const std::string& volume);

// Stores them, unless the volume has others and runs on another machine. Returns a sentence about
// that for the user, or an empty text.
std::string share_options(ApiClient& server, const std::string& volume, const StoredOptions& own);

}  // namespace quorate::volume
