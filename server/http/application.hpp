// The interface between an HttpServer and what it serves: turns requests into responses.
#pragma once

#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/util/error.hpp"
#include "server/http/http_message.hpp"
#include "server/http/problem.hpp"

namespace quorate {

struct BodyPlan {
  std::size_t max_bytes = 0;
  // If not 0, the body may also be NDJSON. Then it may be this long, and is an upload.
  std::size_t max_ndjson_bytes = 0;
  // The same for a file (application/octet-stream).
  std::size_t max_file_bytes = 0;
  // If not 0, a longer body, or one of unknown length, may be this long, and is an upload.
  std::size_t max_long_bytes = 0;
  // The handler reads the body as it arrives (HttpRequest::upload).
  bool is_upload = false;
};

// A request that is finished: its response was sent, or the connection ended before that.
struct CompletedRequest {
  const HttpRequest& request;
  const HttpResponse& response;
  // From the last byte of the request to the last byte of the response.
  std::chrono::microseconds duration;
  // Bytes of the response that were sent.
  std::uint64_t bytes = 0;
  bool is_whole = true;
};

// Thread-safe: any number of requests may be handled at once. Each request belongs to its
// connection's strand.
class Application {
 public:
  virtual ~Application() = default;

  // Finds the route of a request as soon as its method and path are known. Returns what body the
  // request may have.
  virtual BodyPlan route(HttpRequest& request) const = 0;

  // Returns whose share of memory and threads a large body takes. Only the header has been read.
  virtual Tenant tenant_of(const HttpRequest& /*request*/) const { return kNoTenant; }

  // Handles a request that is complete, or whose body is an upload. Never throws. The request must
  // outlive the coroutine.
  virtual boost::asio::awaitable<HttpResponse> handle(HttpRequest& request) const = 0;

  // Does for a request that came as a message of a WebSocket what handle() does before it calls
  // the handler of the request's route. Returns the response if the client may not send it.
  virtual boost::asio::awaitable<std::optional<HttpResponse>> admit_message(
      HttpRequest& request) const = 0;

  // Responds to input that never became a request: a malformed header, a body that is too large, a
  // timeout.
  virtual HttpResponse reject(HttpRequest& request, const Error& error) const = 0;
  virtual HttpResponse reject(HttpRequest& request, HttpProblem problem,
                              std::string_view detail) const = 0;

  // Called before every response, for what must be recorded before the client knows of it.
  virtual void audit(const HttpRequest& /*request*/, const HttpResponse& /*response*/) const {}
  // Called after every response, for logs and metrics. The request still has its context and route.
  virtual void note(const CompletedRequest& answered) const = 0;

  // Number of open connections.
  virtual std::atomic<std::int64_t>& connections() const = 0;
};

}  // namespace quorate
