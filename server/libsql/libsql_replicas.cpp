#include "server/libsql/libsql_replicas.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <mutex>

#include "server/http/problem.hpp"
#include "server/libsql/libsql_handlers.hpp"

namespace quorate {
namespace {

constexpr std::string_view kNoReplicas =
    "Quorate does not serve embedded replicas. Remove syncUrl (sync_url), and give this server's "
    "address as the url of the database.";

// Clients of gRPC give up only on this status and text, and show nothing of the server's.
HttpResponse refuse_grpc_replica() {
  static std::once_flag is_logged;
  std::call_once(is_logged, [] { spdlog::warn("a libSQL client was refused: {}", kNoReplicas); });
  HttpResponse response{.content_type = "application/grpc-web+proto"};
  response.headers.emplace_back("grpc-status", "9");
  response.headers.emplace_back("grpc-message", "NAMESPACE_DOESNT_EXIST");
  return response;
}

}  // namespace

// After an error here, a client would try gRPC. After this, it asks for /export/1 or /sync/1/...,
// and shows the text that it gets.
HandlerResult get_libsql_info(const ServedDatabase&, const HttpRequest&) {
  co_return HttpResponse{.body = R"({"current_generation":1})"};
}

std::optional<HttpResponse> refuse_embedded_replica(const HttpRequest& request) {
  const auto begins_path = [&request](std::string_view text) {
    return request.path.starts_with(text);
  };
  if (request.method == HttpMethod::post && begins_path("/wal_log.ReplicationLog/"))
    return refuse_grpc_replica();
  constexpr std::array<std::string_view, 3> kPaths{"/export/", "/sync/", "/pull-updates"};
  if (std::ranges::none_of(kPaths, begins_path)) return std::nullopt;
  return problem_response(Error{.code = ErrorCode::not_found, .message = std::string(kNoReplicas)},
                          request.context.id);
}

}  // namespace quorate
