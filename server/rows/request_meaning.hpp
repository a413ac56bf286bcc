// Identifies a write of the rows API by what it means, for its Idempotency-Key. The order of
// fields, white space, the timeout and the table's present columns do not count.
#pragma once

#include <optional>

#include "base/json/json_value.hpp"
#include "base/util/digest.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// Returns nullopt if the request has no key.
std::optional<Digest> identify_request(const HttpRequest& request, const JsonValue& body);

}  // namespace quorate
