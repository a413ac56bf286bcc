// Options of the HTTP server as plain values, with their defaults. Set by config/, used by server/.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/util/live.hpp"
#include "core/runtime/usable_cores.hpp"

namespace quorate {

// Limits on what a single client, or all clients together, can make the HTTP server hold or wait
// for.
struct HttpLimits {
  // Per request.
  Live<std::size_t> body_bytes = 16UL * 1024 * 1024;
  // For the file sent to POST /v1/restore.
  Live<std::size_t> restore_bytes = 1024UL * 1024 * 1024 * 1024;
  // For an upload to POST /v1/ingest.
  Live<std::size_t> ingest_bytes = 1024UL * 1024 * 1024 * 1024;
  // Uploads that are ingested at the same time.
  std::size_t ingests = 20;
  // All header fields of a request together.
  std::size_t header_bytes = 16UL * 1024;
  // The request target: path and query string.
  std::size_t target_bytes = 8UL * 1024;
  // Nesting of arrays and objects in a body.
  Live<std::size_t> json_depth = 64;
  // Number of values in a body.
  Live<std::size_t> json_values = 2'000'000;
  // Open at the same time. Any further ones get a 503 response and are closed.
  std::size_t connections = 10'000;
  // All large bodies that are being received or handled.
  std::size_t body_memory_bytes = 256UL * 1024 * 1024;
};

struct HttpTimeouts {
  // Between requests, and for a client that does not read its response.
  std::chrono::milliseconds idle{60'000};
  // From the first byte of a request to the end of its header.
  std::chrono::milliseconds header{10'000};
  // From the end of the header to the end of the body. For uploads, applies to each chunk.
  std::chrono::milliseconds body{30'000};
  // For a client that reads nothing of a streamed response.
  std::chrono::milliseconds stream_write{30'000};
  // For requests in progress when the process is asked to stop.
  std::chrono::milliseconds shutdown{15'000};
  // Before that, while the process is not ready but still serves.
  std::chrono::milliseconds shutdown_delay{1'000};
};

// PEM files. Without a certificate, the server speaks plain HTTP.
struct TlsOptions {
  std::string certificate;
  std::string key;
  // Authorities that certify clients. The name in a certificate is that of a user.
  std::string client_authorities;
};

struct HttpOptions {
  // A numeric address or a host name.
  std::string address = "127.0.0.1";
  // 0 means any free port.
  std::uint16_t port = 8080;
  std::size_t io_threads = usual_threads();
  TlsOptions tls;
  HttpLimits limits;
  HttpTimeouts timeouts;
  // Origins whose pages may use the API; "*" for all, empty for none.
  std::vector<std::string> cors_origins;
  // Log every request, not only those that fail.
  bool log_requests = false;
  // IP addresses of proxies whose X-Forwarded-For is believed.
  std::vector<std::string> trusted_proxies;
  // A request to the host NAME.DOMAIN is for the database NAME. In lower case; empty for none.
  std::string database_domain;
};

}  // namespace quorate
