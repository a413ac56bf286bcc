// An HTTP server: the listener, its I/O threads and its connections.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>

#include "base/util/error.hpp"
#include "config/http_options.hpp"
#include "server/http/application.hpp"

namespace quorate {

class HttpServer {
 public:
  // Starts to listen and serve. The application must outlive the server. Error: io_error if the
  // address cannot be used.
  static Result<std::unique_ptr<HttpServer>> start(const HttpOptions& options,
                                                   const Application& application);

  // Calls stop().
  ~HttpServer();
  HttpServer(const HttpServer&) = delete;

  // Returns "http://127.0.0.1:8080", with the actual port.
  std::string url() const;

  // Stops accepting connections and closes idle ones; the others close after the response to their
  // current request. Returns immediately. Thread-safe.
  void begin_stop();

  // Blocks until all connections have closed or `time` has passed. Returns true if they have
  // closed.
  bool wait_for_connections(std::chrono::milliseconds time);

  // Closes all remaining connections and ends the threads. Blocks; idempotent. If the coordinator
  // completes a request after that, the result is dropped, but this must happen before the server
  // is destroyed.
  void stop();

 private:
  struct Impl;
  explicit HttpServer(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace quorate
