#include "server/api/transactions/transaction_reads.hpp"

#include <string>
#include <utility>

#include "server/api/handler_tools.hpp"

namespace quorate {
namespace {

Query to_read(Statement statement, const CoreLimits& limits) {
  return {.sql = std::move(statement.sql),
          .parameters = std::move(statement.parameters),
          .max_rows = limits.result_rows,
          .max_bytes = limits.result_bytes,
          .repetition = statement.repetition};
}

Result<void> add_read(TransactionResult& all, QueryResult& read, const CoreLimits& limits) {
  if (read.truncated) {
    return fail(Error{
        .code = ErrorCode::result_too_large,
        .message = "The result has more than " + std::to_string(limits.result_rows) + " rows.",
        .statement = all.statements.size()});
  }
  all.statements.push_back({.columns = std::move(read.columns),
                            .rows = std::move(read.rows),
                            .types = std::move(read.types)});
  return {};
}

}  // namespace

boost::asio::awaitable<Result<WriteReceipt>> read_together(const DatabaseAccess& access,
                                                           const HttpRequest& request,
                                                           std::vector<Statement> statements,
                                                           Deadline deadline,
                                                           ReadSnapshot snapshot) {
  Query query = to_read(std::move(statements.front()), access.limits);
  query.moment = snapshot.moment;
  for (std::size_t i = 1; i < statements.size(); ++i)
    query.others.push_back(to_read(std::move(statements[i]), access.limits));
  ReadOptions options{.min_index = snapshot.index,
                      .is_confirmed = snapshot.index != 0,
                      .deadline = deadline,
                      .context = request.context};
  Result<QueryResponse> response =
      co_await query_database(access, std::move(query), std::move(options));
  if (!response) {
    if (statements.size() == 1) response.error().statement = 0;
    co_return fail(response);
  }
  QueryResult& first = response->result;
  WriteReceipt receipt{.index = first.index};
  Result<void> added = add_read(receipt.result, first, access.limits);
  for (std::size_t i = 0; added && i < first.others.size(); ++i)
    added = add_read(receipt.result, first.others[i], access.limits);
  if (!added) co_return fail(added);
  receipt.result.memory = std::move(first.memory);
  co_return receipt;
}

}  // namespace quorate
