// Parses an HTTP request target (RFC 9112 §3.2): the origin form ("/path?query"), or the absolute
// form that proxies send.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// Sets the path and query of the request from `target`. The path keeps its percent escapes, which
// are valid, so that an encoded "/" does not end a segment. The query is decoded, with "+" as a
// space. Error: malformed_request; the request is then unusable.
Result<void> parse_target(std::string_view target, HttpRequest& request);

// Decodes the percent escapes in part of such a path.
std::string percent_decoded(std::string_view encoded);

}  // namespace quorate
