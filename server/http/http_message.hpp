// An HTTP request and a response as plain values, as the application sees them. No networking here.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/error_reason.hpp"
#include "base/util/memory_budget.hpp"
#include "core/data/request_context.hpp"
#include "server/http/body_source.hpp"
#include "server/http/body_stream.hpp"
#include "server/http/header_map.hpp"

namespace quorate {

// Defined by the application.
struct Route;
struct ServedDatabase;
class Application;
class MessageChannel;

enum class HttpMethod { get, head, post, put, patch, del, options, other };

// Returns "GET" and so on; "?" for HttpMethod::other.
std::string_view to_string(HttpMethod method);
HttpMethod parse_method(std::string_view text);

struct QueryParameter {
  std::string name;
  std::string value;
};

struct HttpRequest {
  HttpMethod method = HttpMethod::get;
  // False means HTTP/1.0.
  bool http_1_1 = true;
  // Whether the client wants to keep the connection open.
  bool keep_alive = true;
  // The request target as sent.
  std::string target;
  // Without the query string and `path_prefix`; percent-encoded.
  std::string path;
  // The /db/NAME that URLs in the response start with. Empty if the request names no database.
  std::string path_prefix;
  // The database that the request names, in whichever way. Empty for `main`.
  std::string database_name;
  // Percent-decoded, in the order sent.
  std::vector<QueryParameter> query;
  // Values of the {names} in the route's path, percent-encoded.
  std::vector<std::string> path_arguments;
  HeaderMap headers;
  std::string body;
  // The route that handles the request; nullptr if there is none.
  const Route* route = nullptr;
  // The database that the request is for; `main` for a route of the cluster. Null until it has been
  // routed.
  std::shared_ptr<const ServedDatabase> database = {};
  // If there is no route: the methods that the path supports, for the Allow header.
  std::string allowed_methods;
  // Set when the application begins to handle the request.
  RequestContext context;
  // The id of the client's span, if it has sent one with its traceparent. context.trace has the
  // request's own.
  std::string client_span;
  // Replaces `body` if BodyPlan::is_upload.
  BodySource* upload = nullptr;
  // The IP address that the connection comes from.
  std::string peer;
  // The connection comes over loopback from root, or from the user of this process. clear() keeps
  // it.
  bool is_of_own_user = false;
  // The client's IP address, also behind a proxy that is trusted.
  std::string client;
  // The common name in the client's certificate; empty if it has shown none.
  std::string certificate;
  // Unix time. A connection may outlive the certificate, and so may a resumed TLS session.
  std::int64_t certificate_expires_s = 0;
  // The DatabaseId of `database`, by which logins are checked.
  std::uint64_t database_id = 0;
  // Where the application says for whom the connection works until its next request (FairLoop). May
  // be null. clear() keeps it.
  std::atomic<Tenant>* tenant = nullptr;
  // Whether the client has a role in some databases only, and none in the cluster. Set with
  // `context.user`.
  bool is_of_tenant = false;
  // Held by the application until the response has been sent.
  std::shared_ptr<void> slot = {};
  // For the application, to recognize the client of the next request on the connection. clear()
  // keeps it.
  mutable std::shared_ptr<const void> login = {};

  // Returns the first query parameter with this name, or nullptr.
  const std::string* find_query(std::string_view name) const;

  // Resets the request for the next one on the connection. Keeps allocated memory unless it is
  // large.
  void clear();
  // Clears the body only, in the same way.
  void drop_body();
};

// Summary of a problem response, for logs and for clients of other protocols.
struct ProblemNote {
  std::string_view code;
  Outcome outcome;
  std::string detail;
  ErrorReason reason = ErrorReason::none;
};

struct HttpResponse {
  unsigned status = 200;
  // Must be a string literal.
  std::string_view content_type = "application/json";
  std::vector<std::pair<std::string_view, std::string>> headers = {};
  // Value of the Quorate-Index header. If unset, the index applied when the response is sent.
  std::optional<std::uint64_t> index = {};
  std::string body = {};
  // Replaces `body` if set.
  std::unique_ptr<BodyStream> stream = {};
  // If set, the connection becomes a WebSocket. Each message of the client is a line of the source,
  // and each line of the stream a message to the client.
  std::function<std::unique_ptr<BodyStream>(BodySource& source)> web_socket = {};
  // If set, the connection becomes a WebSocket, which this serves until it returns.
  std::function<boost::asio::awaitable<void>(MessageChannel&, const Application&)> conversation =
      {};
  // Once a stop is requested, the stream or WebSocket is ended as if the server were stopping.
  std::stop_token ends = {};
  // Set for problem responses.
  std::optional<ProblemNote> problem = {};
  // Closes the connection after the response.
  bool close = false;
  // Accounts for the memory of the body until it has been sent.
  MemoryShare memory = {};
};

}  // namespace quorate
