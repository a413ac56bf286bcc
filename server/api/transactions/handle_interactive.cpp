// POST /v1/transactions/interactive
#include "server/api/handler_tools.hpp"
#include "server/api/served_database.hpp"
#include "server/api/transactions/keyed_request.hpp"
#include "server/api/transactions/open_transaction.hpp"
#include "server/api/transactions/state_token.hpp"
#include "server/api/transactions/transaction_handlers.hpp"
#include "server/api/transactions/transaction_json.hpp"
#include "server/http/problem.hpp"

namespace quorate {
namespace {

constexpr std::uint8_t kStateVersion = 3;

Result<void> resume(const DatabaseAccess& access, const HttpRequest& request,
                    OpenTransaction& transaction, const InteractiveRequest& sent,
                    const KeyedRequest& keyed) {
  if (keyed.has_key()) transaction.expect_retries();
  if (sent.state.empty()) {
    const bool may_write = !request.context.rights || request.context.rights->allow_writing();
    transaction.begin(
        sent.is_concurrent || !may_write ? TransactionKind::concurrent : TransactionKind::immediate,
        keyed.transaction_id());
    transaction.checks_references_at_end = sent.checks_references_at_end;
    return {};
  }
  const Result<std::string> state = from_token(access, request, sent.state);
  if (!state) return fail(state);
  Decoder in(*state);
  const auto version = in.get<std::uint8_t>();
  if (auto known = transaction.get(in); !known && !in.failed()) return known;
  if (in.failed() || !in.at_end() || version != kStateVersion)
    return fail(ErrorCode::malformed_request, "/state must be the state of an earlier response.");
  return {};
}

Result<std::string> state_of(const DatabaseAccess& access, const HttpRequest& request,
                             const OpenTransaction& transaction) {
  Encoder out;
  out.put(kStateVersion);
  transaction.put(out);
  return to_token(access, request, out.take());
}

// The failure becomes a part of the transaction, so the problem has a state to go on from.
Result<HttpResponse> statement_problem(const DatabaseAccess& access, const HttpRequest& request,
                                       const OpenTransaction& transaction, const Error& error) {
  const Result<std::string> state = state_of(access, request, transaction);
  if (!state) return fail(error);
  std::string member = ",\"state\":";
  append_json_string(member, *state);
  return problem_response(error, request.context.id, member);
}

}  // namespace

HandlerResult post_interactive(const ServedDatabase& served, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {"integers"});
  if (!parameters) co_return fail(parameters);
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) co_return fail(integers);
  Result<JsonValue> body =
      co_await read_body(request.body, served.limits.json, transaction_rows(served.limits.core));
  if (!body) co_return fail(body);
  Result<InteractiveRequest> decoded = decode_interactive(*body, served.limits.core);
  if (!decoded) co_return fail(decoded);
  Result<KeyedRequest> keyed = KeyedRequest::of(request);
  if (!keyed) co_return fail(keyed);

  OpenTransaction transaction(served.access, served.transactions, request,
                              deadline_after(decoded->timeout));
  if (auto resumed = resume(served.access, request, transaction, *decoded, *keyed); !resumed)
    co_return fail(resumed);
  if (decoded->rolls_back) {
    if (auto undone = co_await transaction.roll_back(); !undone) co_return fail(undone);
    co_return HttpResponse{.body = R"({"results":[]})"};
  }
  const std::size_t known = transaction.size();
  Result<WriteReceipt> receipt = WriteReceipt{};
  if (decoded->commits) {
    receipt = co_await transaction.commit(std::move(decoded->statements));
  } else {
    receipt = co_await transaction.run(std::move(decoded->statements));
  }
  if (!receipt) {
    keyed->note(receipt.error());
    // Most clients do not go on when their first request fails. A retry may have the turn by now.
    if (decoded->state.empty() && !keyed->interruption()) transaction.give_up_turn();
    if (transaction.size() == known) co_return fail(receipt);
    co_return statement_problem(served.access, request, transaction, receipt.error());
  }
  HttpResponse response{.index = receipt->index};
  if (decoded->commits) {
    append_receipt(response.body, *receipt, *integers);
  } else {
    const Result<std::string> token = state_of(served.access, request, transaction);
    if (!token) co_return fail(token);
    append_open_transaction(response.body, *token, receipt->result.statements, *integers);
  }
  response.memory = std::move(receipt->result.memory);
  co_return response;
}

}  // namespace quorate
