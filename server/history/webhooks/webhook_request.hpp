// The body of PUT /v1/webhooks/{name}.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json/json_writer.hpp"
#include "base/util/error.hpp"
#include "server/history/feed_position.hpp"
#include "server/json/json_reader.hpp"

namespace quorate {

struct WebhookRequest {
  std::string url;
  std::vector<std::string> tables = {};
  std::optional<std::string> secret = {};
  std::optional<FeedPosition> after = {};
  // See mark_in().
  std::string after_mark = {};
  // "after": "now"
  bool skips_to_now = false;
  IntegerStyle integers = IntegerStyle::number;
  std::optional<std::size_t> part_bytes = {};
};

// Does not check the URL. Errors: malformed_request, limit_exceeded.
Result<WebhookRequest> decode_webhook_request(std::string_view text, const JsonLimits& limits);

// Error: malformed_request.
Result<void> check_webhook_name(std::string_view name);

}  // namespace quorate
