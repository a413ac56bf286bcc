#include "server/api/transactions/transaction_fate.hpp"

#include <string_view>
#include <utility>
#include <vector>

#include "server/api/idempotency_header.hpp"
#include "server/http/await_result.hpp"

namespace quorate {
namespace {

// The only column in the outcome of a rollback.
constexpr std::string_view kRolledBack = "quorate_rolled_back";

}  // namespace

Transaction rollback_under(std::string key, const CoreLimits& limits) {
  Transaction nothing{.statements = {{.sql = "SELECT 1 AS " + std::string(kRolledBack)}}};
  give_key(nothing, std::move(key), limits);
  return nothing;
}

boost::asio::awaitable<Result<TransactionFate>> look_up_fate(Database& database, std::string key,
                                                             WriteOptions options) {
  const Result<KeyState> state =
      co_await await_call(database, &Database::find_key, std::move(key), std::move(options));
  if (!state) co_return fail(state);
  if (state->state == KeyState::State::in_doubt) co_return TransactionFate::in_doubt;
  if (!state->receipt) co_return TransactionFate::open;
  const std::vector<StatementResult>& results = state->receipt->result.statements;
  const bool is_rollback =
      results.size() == 1 && results.front().columns == std::vector{std::string(kRolledBack)};
  co_return is_rollback ? TransactionFate::rolled_back : TransactionFate::committed;
}

Error already_committed() {
  return {.code = ErrorCode::idempotency_key_reused,
          .message = "An earlier request has committed this transaction. Do not run it again."};
}

}  // namespace quorate
