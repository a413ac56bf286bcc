// Remembers the addresses of host names for the whole process, so that a failover needs no DNS.
//
// Threads: any. Never blocks.
#pragma once

#include <string>

namespace quorate {

// Returns the last addresses that the URL's host had, as FetchWatch takes them, or an empty text.
// If they are missing or old, another thread looks them up for a later call.
std::string known_addresses_of(const std::string& url);

}  // namespace quorate
