// The URL of a webhook, once it is known to be allowed. libcurl parses it, and sends to the parsed
// form, so the host that was checked is the host that is called.
#pragma once

#include <string>
#include <vector>

#include "server/http/outgoing_url.hpp"

namespace quorate {

// Each of `allowed` is HOST or *.DOMAIN, with or without :PORT. Error: malformed_request. Its
// message never has the URL's path or query, which may be secret.
Result<WebhookTarget> allowed_target(const std::string& url,
                                     const std::vector<std::string>& allowed);

// Checks HistoryOptions::webhook_authorities. Error: malformed_request.
Result<void> check_webhook_authorities(const std::string& file);

}  // namespace quorate
