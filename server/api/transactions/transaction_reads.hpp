// Runs the statements of a transaction that only reads on a node's copy, where no writer holds them
// up.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <vector>

#include "server/api/database_access.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// Ties together the reads of a transaction over several requests.
struct ReadSnapshot {
  // See Query::moment.
  std::uint64_t moment = 0;
  // The index that its earlier reads have seen; 0 if there were none. Only the first read has to
  // ask the leader.
  std::uint64_t index = 0;
};

// All statements see the same moment, whose index the receipt has. There must be at least one.
// Errors: those of a query, with the place of the statement; forbidden_sql, if one writes.
boost::asio::awaitable<Result<WriteReceipt>> read_together(const DatabaseAccess& access,
                                                           const HttpRequest& request,
                                                           std::vector<Statement> statements,
                                                           Deadline deadline,
                                                           ReadSnapshot snapshot = {});

}  // namespace quorate
