#include "server/app/api.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <exception>
#include <utility>
#include <variant>

#include "base/json/json_writer.hpp"
#include "core/cluster/database_info.hpp"
#include "core/runtime/contention.hpp"
#include "protocol/volumes/volume_step.hpp"
#include "server/api/router.hpp"
#include "server/api/web_socket_upgrade.hpp"
#include "server/app/commit_login.hpp"
#include "server/app/database_address.hpp"
#include "server/app/page_origin.hpp"
#include "server/app/request_log.hpp"
#include "server/app/request_span.hpp"
#include "server/http/accepted_media.hpp"
#include "server/http/request_id.hpp"
#include "server/joining/node_gate.hpp"
#include "server/libsql/libsql_replicas.hpp"

namespace quorate {

namespace {

constexpr std::string_view kJson = "application/json";
constexpr std::string_view kMergePatch = "application/merge-patch+json";
constexpr std::string_view kOctets = "application/octet-stream";
constexpr std::string_view kSql = "application/sql";
constexpr std::string_view kLines = "application/x-ndjson";
// Path that a node requests if it was given another node's client port by mistake
// (server/peer/peer_handshake.hpp).
constexpr std::string_view kPeerPath = "/v1/peer";

// Returns the address in its usual form, without the port that some proxies add; empty if it is
// none.
std::string plain_address(std::string text) {
  if (text.starts_with('['))
    text = text.substr(1, text.find(']') - 1);
  else if (std::ranges::count(text, ':') == 1)
    text.resize(text.find(':'));
  boost::system::error_code error;
  const auto address = boost::asio::ip::make_address(text, error);
  if (error) return "";
  if (address.is_v6() && address.to_v6().is_v4_mapped())
    return boost::asio::ip::make_address_v4(boost::asio::ip::v4_mapped, address.to_v6())
        .to_string();
  return address.to_string();
}

// Returns the client's address. Each proxy appends the address that it was called from, so the last
// one that is no trusted proxy's is the first that can be believed.
std::string client_of(const HttpRequest& request, const std::vector<std::string>& proxies) {
  const auto is_trusted = [&proxies](const std::string& address) {
    return std::ranges::find(proxies, address) != proxies.end();
  };
  std::string client = request.peer;
  std::string chain = is_trusted(client) ? request.headers.joined("X-Forwarded-For") : "";
  while (is_trusted(client) && !chain.empty()) {
    const std::size_t comma = chain.rfind(',');
    std::string last = comma == std::string::npos ? chain : chain.substr(comma + 1);
    std::erase(last, ' ');
    last = plain_address(std::move(last));
    if (last.empty()) break;
    client = std::move(last);
    chain.resize(comma == std::string::npos ? 0 : comma);
  }
  return client;
}

// Checks the body of a request for this route before it is parsed as JSON. Returns nullopt if it is
// fine.
std::optional<HttpResponse> check_body(const Route& route, const HttpRequest& request) {
  const std::string& request_id = request.context.id;
  const bool may_be_file = route.body == RouteBody::json_or_file;
  const bool is_optional =
      route.body == RouteBody::optional_json || (may_be_file && request.upload == nullptr);
  if (route.body == RouteBody::none || (is_optional && request.body.empty())) {
    if (request.body.empty()) return std::nullopt;
    return problem_response(
        Error{.code = ErrorCode::malformed_request, .message = "This request takes no body."},
        request_id);
  }
  if (!request.headers.find("Content-Encoding").empty()) {
    return problem_response(HttpProblem::unsupported_media_type,
                            "A Content-Encoding is not supported.", request_id);
  }
  const std::string_view content_type = request.headers.find("Content-Type");
  // Many clients of libSQL do not name it, or call it text. Web pages of others could do the same,
  // to write without being asked for their origin first, but then the browser names that.
  const bool is_libsql = route.body == RouteBody::libsql;
  if (request.upload != nullptr && (may_be_file || route.body == RouteBody::json_or_ndjson))
    return std::nullopt;
  const bool is_json = is_libsql || route.body == RouteBody::json ||
                       route.body == RouteBody::json_or_ndjson || is_optional;
  const bool is_vague = request.headers.count("Content-Type") == 0 ||
                        (is_libsql && is_media_type("text/plain", content_type));
  if (is_json && is_vague && request.headers.count("Origin") == 0) return std::nullopt;
  if (route.body == RouteBody::file || route.body == RouteBody::bytes) {
    if (is_media_type(kOctets, content_type)) return std::nullopt;
    return problem_response(HttpProblem::unsupported_media_type,
                            "The Content-Type must be application/octet-stream.", request_id);
  }
  // Some generated clients can send only JSON and files.
  const bool is_file = names_media_type(kOctets, content_type);
  if (route.body == RouteBody::ndjson) {
    if (is_file && request.find_query("format") != nullptr) return std::nullopt;
    if (names_media_type(kLines, content_type) || names_media_type("text/csv", content_type))
      return std::nullopt;
    return problem_response(HttpProblem::unsupported_media_type,
                            "The Content-Type must be application/x-ndjson or text/csv. A file "
                            "(application/octet-stream) requires the query parameter format.",
                            request_id);
  }
  if (route.body == RouteBody::sql) {
    if (is_file || names_media_type(kSql, content_type)) return std::nullopt;
    return problem_response(HttpProblem::unsupported_media_type,
                            "The Content-Type must be application/sql.", request_id);
  }
  const bool takes_patch = route.body == RouteBody::merge_patch;
  if (is_media_type(kJson, content_type) ||
      (takes_patch && is_media_type(kMergePatch, content_type)))
    return std::nullopt;
  if (may_be_file) {
    return problem_response(
        HttpProblem::unsupported_media_type,
        "The Content-Type must be application/json, or application/octet-stream for a file.",
        request_id);
  }
  return problem_response(
      HttpProblem::unsupported_media_type,
      takes_patch
          ? "The Content-Type must be application/json or application/merge-patch+json, in UTF-8."
          : "The Content-Type must be application/json, in UTF-8.",
      request_id);
}

HttpResponse method_not_allowed(const HttpRequest& request) {
  const std::string detail =
      request.path_prefix + request.path + " takes " + request.allowed_methods + ".";
  HttpResponse response =
      problem_response(HttpProblem::method_not_allowed, detail, request.context.id);
  response.headers.emplace_back("Allow", request.allowed_methods);
  return response;
}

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

// A page cannot give a WebSocket an Authorization header, but names of protocols.
void take_token_of_web_socket(HttpRequest& request) {
  constexpr std::string_view kPrefix = "bearer.";
  if (request.headers.find("Upgrade").empty() || request.headers.count("Authorization") != 0)
    return;
  const std::string offered = request.headers.joined("Sec-WebSocket-Protocol");
  const std::size_t begin = offered.find(kPrefix);
  if (begin == std::string::npos) return;
  const std::string token = offered.substr(begin + kPrefix.size());
  request.headers.add("Authorization", "Bearer " + token.substr(0, token.find_first_of(", ")));
}

// An EventSource cannot send an Authorization header either (RFC 6750 §2.3).
void take_token_of_event_source(HttpRequest& request) {
  if (request.query.empty() || (request.path != "/v1/changes" && request.path != "/v1/live"))
    return;
  const auto token = std::ranges::find(request.query, "access_token", &QueryParameter::name);
  if (token == request.query.end()) return;
  request.headers.add("Authorization", "Bearer " + token->value);
  request.query.erase(token);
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
  const HttpLimits& limits = services_.limits.http;
  const RouteBody body = match.route == nullptr ? RouteBody::none : match.route->body;
  if (body == RouteBody::file) return {.max_bytes = limits.restore_bytes, .is_upload = true};
  if (body == RouteBody::ndjson) return {.max_bytes = limits.ingest_bytes, .is_upload = true};
  // A mistaken max-body-bytes must not prevent its own correction.
  constexpr std::size_t kMaxSettingBodyBytes = 1024UL * 1024;
  if (body == RouteBody::json && request.path.starts_with("/v1/settings/"))
    return {.max_bytes = kMaxSettingBodyBytes};
  // A host cannot split its commits or reports, and would end if one were refused.
  constexpr std::size_t kMaxHostBodyBytes = volume::kMaxCommitBytes + 64UL * 1024;
  if (request.path == "/v1/volume" || request.path.starts_with("/v1/volume/") ||
      request.path.starts_with("/v1/mounts/")) {
    const std::size_t needed = std::min<std::size_t>(kMaxHostBodyBytes, limits.body_memory_bytes);
    if (body != RouteBody::none)
      return {.max_bytes = std::max<std::size_t>(limits.body_bytes, needed)};
  }
  const bool takes_lines = body == RouteBody::json_or_ndjson;
  return {.max_bytes = limits.body_bytes,
          .max_ndjson_bytes = takes_lines ? *limits.ingest_bytes : 0,
          .max_file_bytes = body == RouteBody::json_or_file ? *limits.restore_bytes : 0,
          .max_long_bytes = body == RouteBody::sql ? *limits.ingest_bytes : 0};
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
  std::optional<HttpResponse> refused = answer_without_route(request);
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

// Returns nullopt if there is a route for the request.
std::optional<HttpResponse> Api::answer_without_route(const HttpRequest& request) const {
  if (!request.allowed_methods.empty() && settings_.now().cors.is_preflight(request))
    return CorsPolicy::answer_preflight(request.allowed_methods);
  if (request.route != nullptr) return std::nullopt;
  if (!request.allowed_methods.empty()) return method_not_allowed(request);
  if (auto explained = explain_database_prefix(request)) return explained;
  if (auto refused = refuse_embedded_replica(request)) return refused;
  const std::string detail =
      request.path == kPeerPath
          ? "This port is for clients. Nodes reach one another at the port of --peer-listen."
          : "There is nothing at " + request.path_prefix + request.path +
                ". /openapi.yaml lists all paths.";
  return problem_response(Error{.code = ErrorCode::not_found, .message = detail},
                          request.context.id);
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
  take_token_of_web_socket(request);
  take_token_of_event_source(request);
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
