// POST /v1/undo
#include <limits>
#include <utility>

#include "base/util/random_number.hpp"
#include "core/commands/command.hpp"
#include "engines/sqlite/undo/undo_id.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/api/served_database.hpp"
#include "server/api/write_lock_client.hpp"
#include "server/history/undo/transaction_search.hpp"
#include "server/history/undo/undo_handlers.hpp"
#include "server/history/undo/undo_response.hpp"
#include "server/http/problem.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxTransactionIdBytes = 255;
// Without timeout_ms, an undo gets the longest timeout there is, and this much for its size.
constexpr std::chrono::milliseconds kTimePerBlock{250};

struct UndoBody {
  UndoRequest undo;
  std::optional<std::int64_t> index;
  std::optional<std::chrono::milliseconds> timeout;
};

Result<UndoBody> decode_undo(const ApiLimits& limits, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {"integers"}); !known) return fail(known);
  UndoBody body;
  const Result<void> decoded =
      decode_body(request.body, limits.json,
                  {{"transaction_id", body.undo.transaction_id, expect_string},
                   {"index", body.index, expect_integer, 0, INT64_MAX},
                   {"dry_run", body.undo.options.is_dry_run, expect_boolean},
                   {"skip_conflicts", body.undo.options.skips_conflicts, expect_boolean},
                   {"trust_keys", body.undo.options.trusts_keys, expect_boolean},
                   {"timeout_ms", body.timeout, expect_timeout, std::cref(limits.core)}});
  if (!decoded) return fail(decoded);
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) return fail(integers);
  body.undo.integers = *integers;
  const JsonPointer root;
  const std::string& id = body.undo.transaction_id;
  if (id.empty() || id.size() > kMaxTransactionIdBytes)
    return malformed(root.at("transaction_id"), "must be the id of a transaction.");
  return body;
}

// The key stands for what the client has sent, and not for what the search has found this time.
Result<std::optional<IdempotencyKey>> key_of_undo(const CoreLimits& limits,
                                                  const HttpRequest& request,
                                                  const UndoRequest& undo) {
  Transaction sent = command_transaction(UndoCommand{
      .options = undo.options, .target = UndoTarget{.transaction_id = undo.transaction_id}});
  if (auto taken = take_idempotency_key(request, limits, sent); !taken) return fail(taken);
  return std::move(sent.key);
}

// The same whether there is no such transaction, or the client may not see it.
Result<HttpResponse> missing_transaction(const UndoBody& body, const HistoryPage& history,
                                         std::string_view request_id) {
  const std::uint64_t before = body.index.value_or(0) > 0
                                   ? static_cast<std::uint64_t>(*body.index - 1)
                                   : std::numeric_limits<std::uint64_t>::max();
  if (const std::optional<HistoryGap> gap = find_gap(history, "", before))
    return gap_response(*gap, request_id);
  const std::optional<HistoryGap> start = find_gap(history, "", 0);
  return fail(ErrorCode::not_found, "The history has no transaction with the id \"" +
                                        body.undo.transaction_id + "\". It has those after index " +
                                        std::to_string(start ? start->oldest.value_or(0) : 0) +
                                        " that changed a table with a history.");
}

}  // namespace

HandlerResult post_undo(const ServedDatabase& served, const HttpRequest& request) {
  const Result<UndoBody> body = decode_undo(served.limits, request);
  if (!body) co_return fail(body);
  const Result<std::optional<IdempotencyKey>> key =
      key_of_undo(served.limits.core, request, body->undo);
  if (!key) co_return fail(key);
  if (auto supported = check_history_engine(served.access.dialect); !supported)
    co_return fail(supported);
  Result<SearchOutcome> found =
      co_await search_transaction(served.access, body->undo.transaction_id, request.context);
  if (!found && *key) doubt_if_retryable(found.error());
  if (!found) co_return fail(found);
  // A retry gets its original response even if the transaction has expired since.
  if (!found->is_found() && !*key)
    co_return missing_transaction(*body, found->history, request.context.id);
  const UndoAttempt attempt = [&](UndoOptions options) {
    Transaction command =
        command_transaction(UndoCommand{.options = options, .target = found->target});
    command.id = make_undo_id(body->undo.transaction_id, random_number());
    // A statement with a repetition is only tried, so the transaction does not commit.
    if (options.is_dry_run) command.statements.back().repetition = new_repetition();
    if (!options.is_dry_run) command.key = *key;
    const auto time = body->timeout.value_or(*served.limits.core.max_timeout +
                                             kTimePerBlock * static_cast<int>(found->blocks));
    return write_transaction(served.access.database, std::move(command),
                             {.deadline = deadline_after(time), .context = request.context});
  };
  Result<HttpResponse> response = co_await answer_undo(body->undo, attempt, request.context.id);
  if (!response && response.error().code == ErrorCode::not_found)
    co_return missing_transaction(*body, found->history, request.context.id);
  co_return response;
}

}  // namespace quorate
