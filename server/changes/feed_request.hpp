// Decodes the query parameters of GET /v1/changes.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/cluster/cluster_config.hpp"
#include "server/changes/event_writer.hpp"
#include "server/history/feed_position.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

inline constexpr std::size_t kDefaultPageEvents = 1'000;
inline constexpr std::size_t kMostPageEvents = 10'000;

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
