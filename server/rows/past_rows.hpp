// Reads rows as they were at an index or a time: the query parameter as_of.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/coordinator/database.hpp"
#include "server/api/database_access.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// The rows, or the response that says why the history does not reach that far.
struct PastRows {
  QueryResponse rows = {};
  std::optional<HttpResponse> refusal = {};
};

// Runs a query that reads only these tables. `access` must outlive the coroutine. Errors: those
// of Database::query(); malformed_request, not_supported.
boost::asio::awaitable<Result<PastRows>> read_past(const DatabaseAccess& access, std::string as_of,
                                                   std::vector<std::string> tables, Query query,
                                                   ReadOptions options);

}  // namespace quorate
