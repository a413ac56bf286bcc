// POST /v1/transactions, GET /v1/transactions/{key}, GET /v1/stream
#include "core/data/read_stamp.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/api/served_database.hpp"
#include "server/api/transactions/transaction_handlers.hpp"
#include "server/api/transactions/transaction_json.hpp"
#include "server/api/transactions/transaction_stream.hpp"
#include "server/api/web_socket_upgrade.hpp"
#include "server/http/await_result.hpp"
#include "server/http/request_target.hpp"

namespace quorate {

namespace {

// Size of the response to a small transaction, with room to spare.
constexpr std::size_t kReceiptBytes = 512;
constexpr const char* kSubprotocol = "quorate";

Result<TransactionRequest> take_transaction(const DatabaseAccess& access,
                                            const HttpRequest& request, JsonValue body) {
  Result<TransactionRequest> decoded = decode_transaction(body, access.limits);
  if (!decoded) return decoded;
  const Result<void> mode = check_mode(access.cluster, decoded->transaction);
  if (!mode) return fail(mode);
  const Result<void> key = take_idempotency_key(request, access.limits, decoded->transaction);
  if (!key) return fail(key);
  return decoded;
}

Result<SharedSlots::Slot> take_turn(ServerProcess& process, const HttpLimits& http_limits,
                                    const HttpRequest& request) {
  const std::string client = client_name(request);
  SharedSlots::Slot place = process.transaction_streams.take(client, http_limits.ingests);
  if (place && process.ingests.take(client, http_limits.ingests)) return place;
  return fail(ErrorCode::overloaded, "Too many uploads are in progress. Retry shortly.");
}

// Runs a transaction for each line of the body.
HandlerResult post_stream(const ServedDatabase& served, const HttpRequest& request,
                          IntegerStyle integers) {
  Result<std::string> key = upload_key_of(request);
  if (!key) co_return fail(key);
  Result<SharedSlots::Slot> turn = take_turn(served.process, served.limits.http, request);
  if (!turn) co_return fail(turn);
  HttpResponse response{.content_type = "application/x-ndjson"};
  response.stream = std::make_unique<TransactionStream>(
      served, request, *request.upload, std::move(*turn), co_await boost::asio::this_coro::executor,
      integers, std::move(*key));
  co_return response;
}

}  // namespace

HandlerResult post_transaction(const ServedDatabase& served, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {"integers"});
  if (!parameters) co_return fail(parameters);
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) co_return fail(integers);
  if (request.upload != nullptr) co_return co_await post_stream(served, request, *integers);
  Result<JsonValue> body =
      co_await read_body(request.body, served.limits.json, transaction_rows(served.limits.core));
  if (!body) co_return fail(body);
  Result<TransactionRequest> decoded = take_transaction(served.access, request, std::move(*body));
  if (!decoded) co_return fail(decoded);

  Result<WriteReceipt> receipt = co_await write_transaction(
      served.access.database, std::move(decoded->transaction),
      {.deadline = deadline_after(decoded->timeout), .context = request.context});
  if (!receipt) co_return fail(receipt);

  HttpResponse response{.index = receipt->index};
  response.body.reserve(kReceiptBytes);
  append_receipt(response.body, *receipt, *integers);
  response.memory = std::move(receipt->result.memory);
  co_return response;
}

HandlerResult get_stream(const ServedDatabase& served, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {"integers"});
  if (!parameters) co_return fail(parameters);
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) co_return fail(integers);
  if (!asks_for_web_socket(request))
    co_return fail(ErrorCode::malformed_request, "Connect to this path with a WebSocket.");
  HttpResponse response{.status = 101};
  response.web_socket = [&served, &request, style = *integers,
                         strand = co_await boost::asio::this_coro::executor](BodySource& source) {
    return std::make_unique<TransactionStream>(served, request, source, nullptr, strand, style, "");
  };
  // A browser takes no answer that does not choose one of the protocols that it has offered.
  if (request.headers.joined("Sec-WebSocket-Protocol").contains(kSubprotocol))
    response.headers.emplace_back("Sec-WebSocket-Protocol", kSubprotocol);
  co_return response;
}

HandlerResult get_transaction(const ServedDatabase& served, const HttpRequest& request) {
  const Result<void> parameters = check_query_parameters(request, {"integers"});
  if (!parameters) co_return fail(parameters);
  const Result<IntegerStyle> integers = integer_style(request);
  if (!integers) co_return fail(integers);
  const std::string key = percent_decoded(request.path_arguments.front());
  const Result<void> valid = check_idempotency_key(key);
  if (!valid) co_return fail(valid);

  Result<KeyState> state = co_await await_call(served.access.database, &Database::find_key, key,
                                               default_options(served.limits.core, request));
  if (!state) {
    // This is the outcome of the transaction, not of this request.
    state.error().outcome = Outcome::unknown;
    co_return fail(state);
  }
  if (state->state == KeyState::State::unknown) {
    co_return fail(ErrorCode::not_found,
                   "No transaction is known under the Idempotency-Key \"" + key +
                       "\": none was committed, or its outcome is not kept any more.");
  }
  if (const std::optional<WriteReceipt>& receipt = state->receipt) {
    if (auto may = check_may_see(*receipt, request.context.rights); !may) co_return fail(may);
  }
  HttpResponse response;
  append_key_state(response.body, key, *state, *integers);
  co_return response;
}

}  // namespace quorate
