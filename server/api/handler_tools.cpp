#include "server/api/handler_tools.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "server/api/router.hpp"
#include "server/http/await_result.hpp"
#include "server/http/problem.hpp"

namespace quorate {

namespace {

// How much of a body to parse before other connections get to run.
constexpr std::size_t kBytesPerTurn = 128UL * 1024;

}  // namespace

boost::asio::awaitable<Result<JsonValue>> read_body(std::string_view body, JsonLimits limits,
                                                    JsonRowsMember rows) {
  if (body.size() <= kBytesPerTurn) co_return read_json(body, limits, rows);
  IncrementalJsonReader reading(body, limits, rows);
  while (reading.read(kBytesPerTurn)) co_await boost::asio::post(boost::asio::use_awaitable);
  co_return reading.take();
}

Result<void> check_query_parameters(const HttpRequest& request,
                                    std::initializer_list<std::string_view> known) {
  for (const QueryParameter& parameter : request.query) {
    if (std::ranges::find(known, parameter.name) == known.end()) {
      std::string message = "There is no query parameter \"" + parameter.name + "\" here.";
      if (known.size() != 0) message += " Known are:";
      for (const std::string_view name : known) message.append(" ").append(name);
      return fail(ErrorCode::malformed_request, std::move(message));
    }
  }
  return {};
}

Result<void> check_mode(const Cluster& cluster, const Transaction& transaction) {
  if (transaction.mode != ConsistencyMode::quorum) return {};
  if (cluster.known_mode() == ConsistencyMode::quorum) return {};
  return fail(
      ErrorCode::malformed_request,
      "/mode \"quorum\" is weaker than the cluster's mode, \"dual_write\". A request may only "
      "strengthen it.");
}

Result<IntegerStyle> integer_style(const HttpRequest& request) {
  const std::string* style = request.find_query("integers");
  if (style == nullptr || *style == "number") return IntegerStyle::number;
  if (*style == "string") return IntegerStyle::string;
  return fail(ErrorCode::malformed_request,
              "The query parameter integers must be \"string\" or \"number\".");
}

boost::asio::awaitable<Result<void>> check_still_permitted(Authenticator& authenticator,
                                                           const HttpRequest& request) {
  const Permission needed = request.route->needs;
  if (needed == Permission::none) co_return Result<void>();
  const auto identity = co_await authenticator.identify(request, needed);
  if (!identity)
    co_return fail(ErrorCode::not_permitted, "You may not do this any more: log in again.");
  // Rights to tables may have changed, and the request goes on with those it began with.
  if (identity->rights != request.context.rights)
    co_return fail(ErrorCode::not_permitted, "Your rights have changed meanwhile.");
  co_return check_permission(*identity, needed);
}

HttpResponse needs_http_1_1(const HttpRequest& request, std::string_view detail) {
  const std::string advice =
      " If a proxy is in between, it speaks HTTP/1.0: for nginx, set proxy_http_version 1.1.";
  HttpResponse response =
      problem_response(HttpProblem::http_version, std::string(detail) + advice, request.context.id);
  response.headers.emplace_back("Upgrade", "HTTP/1.1");
  response.headers.emplace_back("Connection", "upgrade");
  return response;
}

QueryTimeout::QueryTimeout(const CoreLimits& limits, Deadline deadline)
    : deadline_(deadline),
      is_hurried_(deadline - std::chrono::steady_clock::now() < *limits.statement_time * 9 / 10) {}

Error QueryTimeout::explain(Error error) const {
  const bool is_late = error.code == ErrorCode::statement_timeout && is_hurried_ &&
                       std::chrono::steady_clock::now() >= deadline_;
  if (!is_late) return error;
  return {.code = ErrorCode::deadline_exceeded,
          .message = "The query did not finish within timeout_ms."};
}

boost::asio::awaitable<Result<QueryResponse>> query_database(const DatabaseAccess& access,
                                                             Query query, ReadOptions options) {
  query.deadline = options.deadline;
  query.is_abandoned = options.context.is_abandoned;
  const Deadline deadline = options.deadline;
  const QueryTimeout timeout(access.limits, deadline);
  auto at_once = access.database.try_fast_query(query, options);
  auto start = [&](Database::Callback<QueryResponse> done) {
    access.database.query(std::move(query), std::move(options), std::move(done));
  };
  Result<QueryResponse> answer =
      at_once ? std::move(*at_once)
              : co_await await_result<QueryResponse>(deadline, std::move(start));
  if (!answer) co_return fail(timeout.explain(std::move(answer.error())));
  co_return answer;
}

boost::asio::awaitable<Result<WriteReceipt>> write_transaction(Database& database,
                                                               Transaction transaction,
                                                               WriteOptions options) {
  const Deadline deadline = options.deadline;
  auto start = [&database, transaction = std::move(transaction),
                options = std::move(options)](Database::Callback<WriteReceipt> done) mutable {
    database.write(std::move(transaction), std::move(options), std::move(done));
  };
  return await_result<WriteReceipt>(deadline, std::move(start));
}

boost::asio::awaitable<Result<ClusterStatus>> read_status(Cluster& cluster, WriteOptions options) {
  auto start = [&](auto done) { cluster.status(options, std::move(done)); };
  co_return co_await await_result<ClusterStatus>(options.deadline, start);
}

std::string client_name(const HttpRequest& request) {
  return std::to_string(request.database_id) + " " +
         (request.context.user.empty() ? request.client : request.context.user);
}

}  // namespace quorate
