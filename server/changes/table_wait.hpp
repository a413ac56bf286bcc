// Waits for a change to a table, for requests that then read the history by themselves.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "core/data/query.hpp"
#include "server/http/http_message.hpp"
#include "server/rows/row_filter.hpp"

namespace quorate {

struct Services;

struct WatchedRows {
  std::string table;
  // Those for equality keep changes of other rows from ending the wait.
  std::vector<RowFilter> filters = {};
};

// Returns true once the rows may have changed after this index. That includes a new definition, a
// restore and new settings of the history. Returns false at the deadline, or if the client has
// left. It counts as a subscriber, and checks no rights. The engine must keep a history. Errors:
// overloaded; other retryable ones if the process is stopping or cut off from its cluster.
boost::asio::awaitable<Result<bool>> wait_for_change(const Services& services,
                                                     const HttpRequest& request, WatchedRows rows,
                                                     std::uint64_t after, Deadline deadline);

}  // namespace quorate
