// The query parameters of GET /v1/shape, as Electric's clients send them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/history/history_query.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// An offset stands for the first place of the history that the client lacks. It is written
// INDEX_BLOCKS: the client has all entries up to the index, and so many blocks of the next. Clients
// make INDEX_0 themselves from an `up-to-date` message.
inline std::string offset_text(HistoryPlace next) {
  return std::to_string(next.index - 1) + '_' + std::to_string(next.part);
}

// The values of $1, $2 and so on, by their number as text.
using WhereParameters = std::map<std::string, std::string>;

struct ShapeRequest {
  // Without quotes and schema.
  std::string table;
  std::optional<std::string> where = {};
  WhereParameters parameters = {};
  // Empty: all.
  std::vector<std::string> columns = {};
  // replica=full
  bool wants_whole_rows = false;
  // False with log=changes_only or offset=now.
  bool wants_initial_rows = true;
  // nullopt if the client begins.
  std::optional<HistoryPlace> offset = {};
  std::string handle = {};
  std::string expired_handle = {};
  std::string cursor = {};
  bool is_live = false;
  bool wants_events = false;
};

// Error: malformed_request, also for a parameter that is unknown, repeated or not supported.
Result<ShapeRequest> decode_shape_request(const HttpRequest& request);

}  // namespace quorate
