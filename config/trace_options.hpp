// Where traces go, and how. Plain values.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <string>

namespace quorate {

// Which requests are traced.
struct TraceSampling {
  // Of the requests that come without a traceparent, one in so many is considered.
  std::size_t one_in = 1;
  // A request's traceparent decides, if it has one.
  bool follows_parent = true;
  // Otherwise this share is traced, from 0 to 1, chosen by trace id.
  double ratio = 1;
};

struct TraceOptions {
  // The URL that takes traces by OpenTelemetry's protocol over HTTP. Empty: they go nowhere.
  std::string to;
  TraceSampling sampling;
  // For each request to the collector. The values may be secret.
  std::map<std::string, std::string> headers;
  std::chrono::milliseconds timeout{10'000};
  bool uses_gzip = false;
  // PEM files: the authority that certifies the collector, and what this process shows to it.
  std::string authorities;
  std::string certificate;
  std::string key;
  // Attributes of the resource. They override those that the process gives itself.
  std::map<std::string, std::string> resource;
};

}  // namespace quorate
