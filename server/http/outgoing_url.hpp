// A URL to which the server posts, as libcurl has parsed it.
#pragma once

#include <curl/urlapi.h>

#include <memory>
#include <string>

#include "base/util/error.hpp"

namespace quorate {

struct FreeUrl {
  void operator()(CURLU* url) const { curl_url_cleanup(url); }
};
using WebhookTarget = std::unique_ptr<CURLU, FreeUrl>;

// Error: malformed_request. Its message has no part of the URL, which may be secret.
Result<WebhookTarget> parse_target(const std::string& url);

}  // namespace quorate
