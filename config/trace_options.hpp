// Where traces go, and how. Plain values.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <string>

namespace quorate {

struct TraceOptions {
  // The URL that takes traces by OpenTelemetry's protocol over HTTP. Empty: they go nowhere.
  std::string to;
  // Of the requests that come without a traceparent, one in so many is traced.
  std::size_t one_in = 1;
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
