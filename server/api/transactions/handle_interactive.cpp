// POST /v1/transactions/interactive
#include "server/api/handler_tools.hpp"
#include "server/api/transactions/open_transaction.hpp"
#include "server/api/transactions/transaction_handlers.hpp"
#include "server/api/transactions/transaction_json.hpp"

namespace quorate {
namespace {

constexpr std::uint8_t kStateVersion = 1;

Result<void> resume(OpenTransaction& transaction, const std::string& token) {
  if (token.empty()) {
    transaction.begin();
    return {};
  }
  const Result<std::string> state = from_token(token);
  if (!state) return fail(state);
  Decoder in(*state);
  const auto version = in.get<std::uint8_t>();
  if (auto known = transaction.get(in); !known && !in.failed()) return known;
  if (in.failed() || !in.at_end() || version != kStateVersion)
    return fail(ErrorCode::malformed_request, "/state must be the state of an earlier response.");
  return {};
}

}  // namespace

HandlerResult post_interactive(const Services& services, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {"integers"});
  if (!parameters) co_return fail(parameters);
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) co_return fail(integers);
  Result<JsonValue> body =
      co_await read_body(request.body, services.json_limits, transaction_rows(services.limits));
  if (!body) co_return fail(body);
  Result<InteractiveRequest> decoded = decode_interactive(*body, services.limits);
  if (!decoded) co_return fail(decoded);

  OpenTransaction transaction(services, request, deadline_after(decoded->timeout));
  if (auto resumed = resume(transaction, decoded->state); !resumed) co_return fail(resumed);
  if (decoded->checks_references_at_end) transaction.checks_references_at_end = true;
  const std::size_t known = transaction.size();
  const std::size_t sent = decoded->statements.size();
  Result<WriteReceipt> receipt = decoded->commits
                                     ? co_await transaction.commit(std::move(decoded->statements))
                                     : co_await transaction.run(std::move(decoded->statements));
  if (!receipt) {
    Error& error = receipt.error();
    // The client sees only those that it has just sent.
    if (error.statement && *error.statement >= known)
      error.statement = *error.statement - known;
    else
      error.statement.reset();
    co_return fail(receipt);
  }
  std::vector<StatementResult>& results = receipt->result.statements;
  results.erase(results.begin(), results.end() - static_cast<std::ptrdiff_t>(sent));
  HttpResponse response{.index = receipt->index};
  if (decoded->commits) {
    append_receipt(response.body, *receipt, *integers);
  } else {
    Encoder out;
    out.put(kStateVersion);
    transaction.put(out);
    const Result<std::string> token = to_token(out.take());
    if (!token) co_return fail(token);
    append_open_transaction(response.body, *token, results, *integers);
  }
  response.memory = std::move(receipt->result.memory);
  co_return response;
}

}  // namespace quorate
