#include "server/app/api.hpp"

#include <spdlog/spdlog.h>

#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <exception>
#include <utility>
#include <variant>

#include "base/json/json_writer.hpp"
#include "core/cluster/database_info.hpp"
#include "core/runtime/contention.hpp"
#include "server/api/router.hpp"
#include "server/api/web_socket_upgrade.hpp"
#include "server/app/commit_login.hpp"
#include "server/app/database_address.hpp"
#include "server/app/missing_route.hpp"
#include "server/app/page_origin.hpp"
#include "server/app/request_body.hpp"
#include "server/app/request_log.hpp"
#include "server/app/request_sender.hpp"
#include "server/app/request_span.hpp"
#include "server/http/request_id.hpp"
#include "server/joining/node_gate.hpp"
#include "server/libsql/libsql_replicas.hpp"

namespace quorate {

namespace {

// A write with an Idempotency-Key may have been sent, and applied, before.
HttpResponse refusal(const HttpRequest& request, Error error) {
  if (outcome_unseen(request) == Outcome::unknown) doubt_if_retryable(error);
  return problem_response(error, request.context.id);
}

std::optional<HttpResponse> check_page(const HttpRequest& request, const CorsPolicy& cors) {
  Result<void> allowed = check_page_origin(request, cors);
  if (allowed) return std::nullopt;
  return refusal(request, std::move(allowed.error()));
}

std::unexpected<Error> unexpected_error(const HttpRequest& request,
                                        const std::exception& exception) {
  spdlog::error("request {} {} {}: {}", request.context.id, to_string(request.method),
                request.path_prefix + request.path, exception.what());
  return std::unexpected(
      Error{.code = ErrorCode::internal,
            .message = "Unexpected server error: " + std::string(exception.what()),
            .outcome = Outcome::unknown});
}

// Such a request counts as a subscriber, and not among its user's requests in progress.
bool is_long_poll(const HttpRequest& request) {
  const auto has = [&request](std::string_view name, std::string_view off) {
    const std::string* const value = request.find_query(name);
    return value != nullptr && *value != off;
  };
  if (request.path == "/v1/shape") return has("live", "false");
  const std::string* const wait_ms = request.find_query("wait_ms");
  return request.path == "/v1/changes" && wait_ms != nullptr &&
         wait_ms->find_first_not_of('0') != std::string::npos && !has("rows", "false");
}

// Whether the response may be due to a former database of the same name. What is bound to the
// present one, such as a baton, is malformed there.
bool may_be_for_former(const HttpResponse& response) {
  return response.problem && (response.problem->reason == ErrorReason::unknown_database ||
                              response.status == kind_of(ErrorCode::malformed_request).status);
}

// For a response of a handler. Nothing of a database shows before its client has logged in, not
// even whether it exists.
void bind_to_database(HttpResponse& response, const HttpRequest& request) {
  const ServedDatabase& served = *request.database;
  if (served.is_deleted()) return;
  if (!response.index && request.route->needs != Permission::none)
    response.index = served.access.database.applied_index();
  if (response.stream || response.web_socket || response.conversation)
    response.ends = served.deletion.get_token();
}

bool is_database_probe(const HttpRequest& request) {
  return request.route->needs == Permission::none && !asks_for_web_socket(request);
}

// Makes the connection work for the request's database. Returns true if it has to wait for its
// turn. Probes belong to no database.
bool joins_tenant(const HttpRequest& request) {
  if (request.tenant == nullptr || !is_of_data(*request.route)) return false;
  if (is_database_probe(request)) return false;
  request.tenant->store(request.database_id, std::memory_order_relaxed);
  process_contention.note(request.database_id);
  return process_contention.exists();
}

boost::asio::awaitable<HttpResponse> ready_response(HttpResponse response) {
  co_return response;
}

}  // namespace

HandlerResult Api::call_handler(const HttpRequest& request) const {
  const Handler& handler = request.route->handler;
  if (const auto* const of_data = std::get_if<DataHandler>(&handler))
    return (*of_data)(*request.database, request);
  if (const auto* const of_both = std::get_if<DataAndClusterHandler>(&handler))
    return (*of_both)(services_, *request.database, request);
  if (const auto* const of_cluster = std::get_if<ClusterHandler>(&handler))
    return (*of_cluster)(services_, request);
  return std::get<PlainHandler>(handler)(request);
}

BodyPlan Api::route(HttpRequest& request) const {
  // The requests on a WebSocket keep the database of its handshake.
  if (request.database == nullptr) request.database = services_.databases.main();
  take_database_prefix(request);
  RouteMatch match = find_route(api_routes(), request.method, request.path);
  // The cluster's routes ignore a prefix, so that a database's URL is a base for the whole API. But
  // the console would seem to show that database.
  if (!request.path_prefix.empty() && request.path == kConsolePath) match = {};
  request.route = match.route;
  request.path_arguments = std::move(match.path_arguments);
  request.allowed_methods = std::move(match.allow);
  return plan_body(request, services_.limits.http);
}

Tenant Api::tenant_of(const HttpRequest& request) const {
  HttpRequest head;
  head.route = request.route;
  head.path_prefix = request.path_prefix;
  head.headers = request.headers;
  if (head.route == nullptr || !is_of_data(*head.route) || address(head)) return kNoTenant;
  if (is_database_probe(request)) return kNoTenant;
  if (head.database_name.empty()) return request.database->access.id;
  const ServedDatabases::Handle named = services_.databases.known(head.database_name);
  return (named->is_deleted() && may_mean_main(head) ? request.database : named)->access.id;
}

boost::asio::awaitable<HttpResponse> Api::handle(HttpRequest& request) const {
  begin(request);
  std::optional<HttpResponse> refused = answer_without_route(request, settings_.now().cors);
  if (!refused) refused = address(request);
  if (!refused) return request.database_name.empty() ? respond(request) : respond_by_name(request);
  complete(*refused, request);
  return ready_response(std::move(*refused));
}

// Returns the response if the request names a database that cannot exist.
std::optional<HttpResponse> Api::address(HttpRequest& request) const {
  if (!is_of_data(*request.route)) return std::nullopt;
  if (auto named = read_database_name(request, settings_.now().database_domain); !named)
    return refusal(request, std::move(named.error()));
  if (request.database_name.empty()) return std::nullopt;
  Result<DatabaseDirectory*> directory = services_.databases.directory();
  // Such a probe is answered alike for all databases, and needs no leader.
  if (may_mean_main(request) && (is_database_probe(request) || !directory))
    settle_database_name(request, kMainName);
  else if (!directory)
    return refusal(request, std::move(directory.error()));
  return std::nullopt;
}

// The only place that chooses a database other than `main`. It trusts what this process knows until
// the response casts doubt on that. Running a request again is safe then, because its first
// database is gone. A name that is unknown and one that is hidden from the client take the same
// steps.
boost::asio::awaitable<HttpResponse> Api::respond_by_name(HttpRequest& request) const {
  ServedDatabases& databases = services_.databases;
  const bool is_optional = may_mean_main(request);
  std::optional<HttpResponse> first;
  // An upload can be read only once, and a WebSocket keeps its database.
  if (request.upload == nullptr && !asks_for_web_socket(request)) {
    request.database = databases.known(request.database_name);
    // Only the leader can tell that there is no such database, and so that a write is for `main`.
    if (!is_optional || !request.database->is_deleted()) {
      if (is_optional) settle_database_name(request, request.database->name);
      first = co_await respond(request);
      if (!may_be_for_former(*first)) co_return std::move(*first);
    }
  }
  Result<ServedDatabases::Handle> present =
      co_await databases.look_up(request.database_name, request.context);
  const bool stands = first && (present ? *present == request.database
                                        : first->problem->reason != ErrorReason::unknown_database);
  if (stands) co_return std::move(*first);
  if (!present) {
    HttpResponse response = refusal(request, std::move(present.error()));
    complete(response, request);
    co_return response;
  }
  request.slot.reset();
  request.database = std::move(*present);
  if (is_optional) {
    if (request.database->is_deleted()) request.database = databases.main();
    request.path_prefix.clear();
    settle_database_name(request, request.database->name);
  }
  co_return co_await respond(request);
}

boost::asio::awaitable<HttpResponse> Api::respond(HttpRequest& request) const {
  std::optional<HttpResponse> response;
  request.database_id = request.database->access.id;
  const bool needs_login = request.route->needs != Permission::none;
  if (needs_login && services_.node_gate != nullptr) {
    if (auto belongs = services_.node_gate->check_not_expelled(); !belongs)
      response = refusal(request, std::move(belongs.error()));
  }
  if (needs_login && !response) {
    Authenticator& authenticator = services_.process.authenticator;
    const Permission needed = request.route->needs;
    std::optional<Authenticator::Found> identity = authenticator.identify_at_once(request, needed);
    if (!identity) identity = identify_committer(authenticator, request);
    if (!identity) identity = co_await authenticator.identify(request, needed);
    response = admit(request, std::move(*identity));
  }
  if (!response) response = check_body(*request.route, request);
  if (!response) response = check_page(request, settings_.now().cors);
  if (!response) {
    if (joins_tenant(request)) co_await boost::asio::post(boost::asio::use_awaitable);
    Result<HttpResponse> result = fail(ErrorCode::internal, "");
    try {
      result = co_await call_handler(request);
    } catch (const std::exception& exception) {
      result = unexpected_error(request, exception);
    }
    response = result ? std::move(*result) : refusal(request, std::move(result.error()));
    if (request.database->deletion.stop_possible()) bind_to_database(*response, request);
  }
  complete(*response, request);
  co_return std::move(*response);
}

boost::asio::awaitable<std::optional<HttpResponse>> Api::admit_message(HttpRequest& request) const {
  begin(request);
  co_return admit(request,
                  co_await services_.process.authenticator.identify(request, request.route->needs));
}

// Returns the response if this client may not send this request.
std::optional<HttpResponse> Api::admit(HttpRequest& request, Authenticator::Found identity) const {
  if (!identity) return std::move(identity.error());
  RequestContext& context = request.context;
  context.user = identity->user;
  context.account_mark = std::move(identity->account_mark);
  context.may_be_claimed =
      uses_grants(request.database_id) && services_.process.authenticator.accepts_database_claims();
  request.is_of_tenant = !identity->cluster_role;
  if (request.database->is_deleted())
    return refusal(request, unknown_database(request.database_name));
  if (auto permitted = check_permission(*identity, request.route->needs); !permitted) {
    permitted.error().outcome = outcome_unseen(request);
    return problem_response(permitted.error(), context.id);
  }
  context.rights = std::move(identity->rights);
  context.login = std::move(identity->login);
  auto slot = quota_.begin(context.user, identity->limits, std::chrono::steady_clock::now());
  if (!slot) return refusal(request, std::move(slot.error()));
  if (*slot && !is_long_poll(request)) request.slot = std::move(*slot);
  return std::nullopt;
}

HttpResponse Api::reject(HttpRequest& request, const Error& error) const {
  begin(request);
  // A request that was cut off may have arrived whole before.
  Error unseen = error;
  unseen.outcome = outcome_unseen(request);
  HttpResponse response = problem_response(unseen, request.context.id);
  complete(response, request);
  response.close = true;
  return response;
}

HttpResponse Api::reject(HttpRequest& request, HttpProblem problem, std::string_view detail) const {
  begin(request);
  // Of a connection that is refused, nothing has been read.
  const bool is_unread = problem == HttpProblem::too_many_connections;
  HttpResponse response = problem_response(problem, detail, request.context.id,
                                           is_unread ? Outcome::unknown : outcome_unseen(request));
  complete(response, request);
  response.close = true;
  return response;
}

void Api::begin(HttpRequest& request) const {
  take_browser_token(request);
  request.client = client_of(request, settings_.now().trusted_proxies);
  request.context.id = choose_request_id(request.headers.find("X-Request-Id"));
  const std::string_view trace = request.headers.find("traceparent");
  const bool is_good = request.headers.count("traceparent") == 1 && is_trace_parent(trace);
  request.context.trace = is_good ? trace : "";
  begin_span(request, trace_sampling_);
}

void Api::complete(HttpResponse& response, const HttpRequest& request) const {
  if (response.problem && request.route != nullptr && request.route->body == RouteBody::libsql)
    explain_to_libsql(response);
  if (services_.process.draining) response.close = true;
  if (!response.index) response.index = services_.main.access.database.applied_index();
  // If the memory budget is exhausted, the response is sent anyway, because it may report a
  // committed write. Further results are rejected until memory is free again.
  response.memory.shrink_to(response.body.capacity());
  [[maybe_unused]] const bool is_counted = response.memory.grow_to(response.body.capacity());
  response.headers.emplace_back("X-Request-Id", request.context.id);
  settings_.now().cors.complete(response, request);
}

void Api::note(const CompletedRequest& answered) const {
  services_.metrics.count(answered.request.route, answered.response.status, answered.duration,
                          answered.bytes);
  log_request(answered, settings_.now().log_requests);
  end_span(answered);
}

void Api::audit(const HttpRequest& request, const HttpResponse& response) const {
  const bool changes_cluster =
      request.route != nullptr &&
      (is_of_admins(request.route->needs) || request.route->path.starts_with("/v1/users/")) &&
      request.method != HttpMethod::get && request.method != HttpMethod::head;
  if (changes_cluster && request.route->audit != RouteAudit::never)
    services_.process.authenticator.note_change(request, response);
}

}  // namespace quorate
