// Finds the address at which other machines reach this one. Sends nothing but name lookups.
// Errors are malformed_request, and name the option that decides.
#pragma once

#include <string>

#include "base/util/error.hpp"
#include "config/setting_values.hpp"

namespace quorate {

// Returns the only address of this machine besides loopback, preferring IPv4.
Result<std::string> only_own_address();

// Returns the address from which this machine would connect to the host.
Result<std::string> own_address_towards(const std::string& host);

// Checks that a server could listen there now.
Result<void> check_can_listen(const ListenAddress& address, const std::string& option);

}  // namespace quorate
