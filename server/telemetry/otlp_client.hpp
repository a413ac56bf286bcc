// Posts to an OpenTelemetry collector, and reads its response as OTLP/HTTP specifies
// (https://opentelemetry.io/docs/specs/otlp/#otlphttp-response).
#pragma once

#include <atomic>
#include <chrono>
#include <string>

#include "config/trace_options.hpp"

namespace quorate {

struct ExportOutcome {
  // For the log. Empty if the collector has taken all spans, and has no warning.
  std::string problem = {};
  // Whether the same request may succeed later.
  bool is_transient = false;
  // How long the collector has asked to wait; 0 if it has not.
  std::chrono::seconds retry_after{0};
};

// Makes one attempt, and blocks for at most `time`. `is_cancelled` may be null.
ExportOutcome post_traces(const TraceOptions& options, const std::string& json,
                          std::chrono::milliseconds time, const std::atomic<bool>* is_cancelled);

}  // namespace quorate
