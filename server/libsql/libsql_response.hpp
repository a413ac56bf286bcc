// Runs a request of the libSQL protocol, and writes its response. Runs on the connection's strand.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>

#include "server/libsql/libsql_call.hpp"
#include "server/libsql/libsql_request.hpp"

namespace quorate {

// JSON that counts among the results for as long as it is kept.
struct LibsqlOutput {
  std::string text = {};
  MemoryShare memory = {};

  // Counts what was added. Error: overloaded.
  Result<void> hold();
};

// Appends the members that follow the "type" of the response, each with a comma before it. After
// an error, the caller discards what was appended.
boost::asio::awaitable<Result<void>> answer_libsql_request(LibsqlCall& call, LibsqlRequest request,
                                                           LibsqlOutput& out);

}  // namespace quorate
