// Finds the handler for a request by its path and method. The table of routes is in routes.cpp.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/util/error.hpp"
#include "server/access/identity.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

struct ClusterServices;
struct ServedDatabase;

// Api::handle() turns an error into problem+json.
using HandlerResult = boost::asio::awaitable<Result<HttpResponse>>;

// Handlers run on the connection's strand. Their arguments must outlive the coroutine.
//
// Serves a route of data, in the database that the request is for.
using DataHandler = HandlerResult (*)(const ServedDatabase& served, const HttpRequest& request);
// The same, for one that also creates a database.
using DataAndClusterHandler = HandlerResult (*)(const ClusterServices& services,
                                                const ServedDatabase& served,
                                                const HttpRequest& request);
// Serves a route about the cluster or this process.
using ClusterHandler = HandlerResult (*)(const ClusterServices& services,
                                         const HttpRequest& request);
// Serves what is the same everywhere, such as a page.
using PlainHandler = HandlerResult (*)(const HttpRequest& request);
using Handler = std::variant<DataHandler, DataAndClusterHandler, ClusterHandler, PlainHandler>;

// merge_patch also accepts plain JSON. file and ndjson are uploads, of bytes and of lines, which
// the handler reads as they arrive (HttpRequest::upload).
// With json_or_ndjson and json_or_file, only the latter is an upload. With libsql, JSON that many
// clients call text. bytes is a binary body of the usual size.
enum class RouteBody {
  none,
  json,
  json_or_ndjson,
  json_or_file,
  optional_json,
  merge_patch,
  libsql,
  sql,
  bytes,
  file,
  ndjson
};

enum class RouteAudit { if_administrative, never };

struct Route {
  // A GET route also handles HEAD.
  HttpMethod method;
  // A "{name}" segment matches any segment that is not empty.
  std::string_view path;
  Handler handler;
  // What body the route accepts.
  RouteBody body;
  Permission needs;
  // With `never`, the audit log leaves out its requests even though only admins may send them.
  RouteAudit audit = RouteAudit::if_administrative;
};

// Whether the route is served for each database.
inline bool is_of_data(const Route& route) {
  return std::holds_alternative<DataHandler>(route.handler) ||
         std::holds_alternative<DataAndClusterHandler>(route.handler);
}

struct RouteMatch {
  // nullptr if nothing matched; see `allow`.
  const Route* route = nullptr;
  // Values of the {names}, percent-encoded.
  std::vector<std::string> path_arguments;
  // Methods that the path supports, for a 405 response. Empty if there is no such path.
  std::string allow;
};

// `path` is percent-encoded.
RouteMatch find_route(std::span<const Route> routes, HttpMethod method, std::string_view path);

// Returns all routes of the HTTP API, in the order of openapi.yaml.
std::span<const Route> api_routes();

}  // namespace quorate
