// A query outside a transaction whose result need not fit into memory. Runs on the connection's
// strand.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>

#include "core/replica/query_stream.hpp"
#include "server/libsql/libsql_call.hpp"

namespace quorate {

// The rows that have not been read yet. It counts among the server's streamed results.
struct RemainingRows {
  std::unique_ptr<QueryStream> stream;
  SharedSlots::Slot slot;
};

struct BegunQuery {
  // Has the first rows.
  LibsqlAnswer answer;
  // Its stream is null if those are all.
  RemainingRows rest = {};
};

// Whether the functions below can run it in place of a LibsqlStream that is in no transaction.
bool is_plain_query(std::string_view sql, SqlDialect dialect);

boost::asio::awaitable<Result<BegunQuery>> begin_query(LibsqlCall& call, const Statement& query);

// Runs it to its end within the call's deadline, and keeps no rows.
boost::asio::awaitable<Result<LibsqlAnswer>> run_without_rows(LibsqlCall& call,
                                                              const Statement& query);

// Replaces the rows of the answer with the next ones, and empties `rest` after the last.
boost::asio::awaitable<Result<void>> read_next_rows(RemainingRows& rest, LibsqlAnswer& answer);

}  // namespace quorate
