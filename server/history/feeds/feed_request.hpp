// Decodes the query parameters of GET /v1/changes.
#pragma once

#include <chrono>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/json/json_writer.hpp"
#include "core/cluster/cluster_config.hpp"
#include "server/history/feed_position.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

struct EventFormat {
  // As Server-Sent Events. Otherwise they are the elements of an array.
  bool is_stream = false;
  IntegerStyle integers = IntegerStyle::number;
  // Events with a position.
  std::size_t limit = std::numeric_limits<std::size_t>::max();
  // Follows each position: see feed_mark().
  std::string mark = {};
};

struct FeedRequest {
  // nullopt: from now, or from the moment of the rows.
  std::optional<FeedPosition> after = {};
  // See mark_in().
  std::string after_mark = {};
  bool wants_rows = false;
  // Empty: all. None is there twice.
  std::vector<std::string> tables = {};
  // As in RowOptions. There is exactly one table if there are any.
  std::vector<std::pair<std::string, std::string>> filters = {};
  std::chrono::milliseconds wait{0};
  EventFormat format = {};
};

// Error: malformed_request.
Result<FeedRequest> decode_feed_request(const HttpRequest& request, const CoreLimits& limits,
                                        bool is_stream);

}  // namespace quorate
