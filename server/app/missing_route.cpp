#include "server/app/missing_route.hpp"

#include "server/app/database_address.hpp"
#include "server/http/problem.hpp"
#include "server/libsql/libsql_replicas.hpp"

namespace quorate {
namespace {

// Path that a node requests if it was given another node's client port by mistake
// (server/peer/peer_handshake.hpp).
constexpr std::string_view kPeerPath = "/v1/peer";

HttpResponse method_not_allowed(const HttpRequest& request) {
  const std::string detail =
      request.path_prefix + request.path + " takes " + request.allowed_methods + ".";
  HttpResponse response =
      problem_response(HttpProblem::method_not_allowed, detail, request.context.id);
  response.headers.emplace_back("Allow", request.allowed_methods);
  return response;
}

}  // namespace

std::optional<HttpResponse> answer_without_route(const HttpRequest& request,
                                                 const CorsPolicy& cors) {
  if (!request.allowed_methods.empty() && cors.is_preflight(request))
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

}  // namespace quorate
