#include "server/libsql/libsql_query.hpp"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include "server/api/query/result_body.hpp"
#include "server/http/await_result.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

// Some clients send every statement as a cursor, and a stream takes a slot and a connection to the
// database of its own. So a query first runs without one, and again if its result is longer.
constexpr std::size_t kShortResultRows = 10'000;
constexpr std::size_t kShortResultBytes = 4UL * 1024 * 1024;

awaitable<Result<BegunQuery>> read_whole(LibsqlCall& call, const Statement& query) {
  Result<LibsqlAnswer> answer = co_await call.stream.run(query);
  if (!answer) co_return fail(answer);
  co_return BegunQuery{.answer = std::move(*answer)};
}

// Error: result_too_large, if it is not short.
awaitable<Result<BegunQuery>> read_short(LibsqlCall& call, const Statement& query) {
  const CoreLimits& limits = call.served.limits.core;
  Result<QueryResponse> response =
      co_await query_database(call.served.access,
                              {.sql = query.sql,
                               .parameters = query.parameters,
                               .max_rows = std::min(kShortResultRows, *limits.result_rows),
                               .max_bytes = std::min(kShortResultBytes, *limits.result_bytes)},
                              {.deadline = call.deadline, .context = call.request.context});
  if (!response) co_return fail(response);
  QueryResult& result = response->result;
  if (result.truncated) co_return fail(ErrorCode::result_too_large, "The result is long.");
  call.note_read(result.index);
  co_return BegunQuery{.answer = {.columns = std::move(result.columns),
                                  .types = std::move(result.types),
                                  .rows = std::move(result.rows),
                                  .memory = std::move(result.memory)}};
}

awaitable<Result<BegunQuery>> begin_streaming(LibsqlCall& call, const Statement& query) {
  const ServedDatabase& served = call.served;
  const RequestContext& context = call.request.context;
  BegunQuery begun;
  begun.rest.slot =
      served.process.streams.take(client_name(call.request), served.limits.core.streams);
  if (!begun.rest.slot)
    co_return fail(ErrorCode::overloaded, "Too many results are being streamed. Retry shortly.");
  auto start = [&](Database::Callback<std::unique_ptr<QueryStream>> done) {
    served.access.database.open_stream({.sql = query.sql,
                                        .parameters = query.parameters,
                                        .max_rows = std::numeric_limits<std::int64_t>::max(),
                                        .max_bytes = served.limits.core.result_bytes,
                                        .is_abandoned = context.is_abandoned},
                                       {.deadline = call.deadline, .context = context},
                                       std::move(done));
  };
  Result<std::unique_ptr<QueryStream>> opened =
      co_await await_result<std::unique_ptr<QueryStream>>(call.deadline, std::move(start));
  if (!opened) co_return fail(opened);
  const ResultHead& head = (*opened)->head();
  call.note_read(head.index);
  begun.answer = {.columns = head.columns, .types = head.types};
  begun.rest.stream = std::move(*opened);
  // The first rows are due at the deadline, however late the client asks for them.
  if (auto read = co_await read_next_rows(begun.rest, begun.answer); !read) co_return fail(read);
  co_return begun;
}

}  // namespace

bool is_plain_query(std::string_view sql, SqlDialect dialect) {
  const std::string verb = scan_sql(sql, dialect).verb;
  // Only the stream knows the counters.
  return (verb == "SELECT" || verb == "VALUES") &&
         !SessionCounters{.last_insert_id = 0, .changes = 0}.fill_in(sql);
}

awaitable<Result<BegunQuery>> begin_query(LibsqlCall& call, const Statement& query) {
  Result<BegunQuery> begun = co_await read_short(call, query);
  if (begun) co_return begun;
  // It writes after all.
  if (begun.error().code == ErrorCode::forbidden_sql) co_return co_await read_whole(call, query);
  if (begun.error().code != ErrorCode::result_too_large) co_return begun;
  begun = co_await begin_streaming(call, query);
  if (begun || begun.error().code != ErrorCode::overloaded) co_return begun;
  // All streams are taken, but it may do without one.
  Result<BegunQuery> whole = co_await read_whole(call, query);
  if (!whole && whole.error().code == ErrorCode::result_too_large) co_return begun;
  co_return whole;
}

awaitable<Result<LibsqlAnswer>> run_without_rows(LibsqlCall& call, const Statement& query) {
  Result<BegunQuery> begun = co_await begin_query(call, query);
  if (!begun) co_return fail(begun);
  while (begun->rest.stream) {
    if (std::chrono::steady_clock::now() > call.deadline)
      co_return fail(ErrorCode::deadline_exceeded, "The request took longer than it may.");
    if (auto read = co_await read_next_rows(begun->rest, begun->answer); !read)
      co_return fail(read);
  }
  co_return LibsqlAnswer{.columns = std::move(begun->answer.columns),
                         .types = std::move(begun->answer.types)};
}

awaitable<Result<void>> read_next_rows(RemainingRows& rest, LibsqlAnswer& answer) {
  Result<ResultChunk> chunk = co_await await_chunk(*rest.stream);
  if (!chunk || chunk->last) rest = {};
  if (!chunk) co_return fail(chunk);
  answer.rows = std::move(chunk->rows);
  answer.memory = std::move(chunk->memory);
  co_return Result<void>();
}

}  // namespace quorate
