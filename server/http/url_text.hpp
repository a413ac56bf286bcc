// URLs as messages and logs show them.
#pragma once

#include <string>

namespace quorate {

// Returns the URL without its user and its query, which may be secret.
std::string url_without_secrets(const std::string& url);

}  // namespace quorate
