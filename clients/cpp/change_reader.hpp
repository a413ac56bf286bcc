// Reads the stream of GET /v1/changes. After a failure, it continues after the last position that
// it has passed on, on another node if there is one. Blocks.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "clients/cpp/api_client.hpp"

namespace quorate {

struct ChangeRequest {
  // Encoded, and each after an ampersand: the tables and filters.
  std::string parameters;
  // If it is empty and no rows are wanted: from now when following, and else from the oldest.
  std::string after;
  bool wants_rows = false;
  // Once it has begun, it never gives up on failures that may pass.
  bool follows = false;
};

// Gets the JSON of an event, on one line. Returns false to stop.
using TakeEvent = std::function<bool(std::string_view event)>;

// Of the `progress` events, only the first is passed on. Unless it follows, that one is the last.
// Errors: those of ApiClient::send(), and that of an `error` event.
Result<void> read_changes(ApiClient& server, const ChangeRequest& request, const TakeEvent& take);

}  // namespace quorate
