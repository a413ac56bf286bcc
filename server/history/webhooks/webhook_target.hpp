// The URL of a webhook, once it is known to be allowed. libcurl parses it, and sends to the parsed
// form, so the host that was checked is the host that is called.
#pragma once

#include <curl/urlapi.h>

#include <memory>
#include <string>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

struct FreeUrl {
  void operator()(CURLU* url) const { curl_url_cleanup(url); }
};
using WebhookTarget = std::unique_ptr<CURLU, FreeUrl>;

// Each of `allowed` is HOST or *.DOMAIN, with or without :PORT. Error: malformed_request. Its
// message never has the URL's path or query, which may be secret.
Result<WebhookTarget> allowed_target(const std::string& url,
                                     const std::vector<std::string>& allowed);

// Checks HistoryOptions::webhook_authorities. Error: malformed_request.
Result<void> check_webhook_authorities(const std::string& file);

}  // namespace quorate
