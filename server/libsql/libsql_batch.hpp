// Runs the steps of a batch. Queries outside a transaction run apart from the stream where their
// results may be long: in a cursor, and if no rows are wanted. Runs on the connection's strand.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "server/libsql/libsql_query.hpp"

namespace quorate {

enum class LongResults : std::uint8_t { refused, streamed };

struct BatchResults {
  StepAnswers answers;
  // By step, for answers that have only their first rows. They see the data as it was at their
  // step.
  std::map<std::size_t, RemainingRows> remaining;
};

// Every step has run when this returns, so the stream's baton can go out before any row, and
// nothing depends on how much of them the client reads.
boost::asio::awaitable<BatchResults> run_libsql_batch(LibsqlCall& call,
                                                      std::vector<LibsqlStep> steps,
                                                      LongResults long_results);

// Runs the statement of an `execute`.
boost::asio::awaitable<Result<LibsqlAnswer>> run_libsql_statement(LibsqlCall& call,
                                                                  LibsqlStatement statement);

}  // namespace quorate
