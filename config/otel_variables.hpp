// Reads the environment variables that OpenTelemetry specifies for exporters of traces
// (https://opentelemetry.io/docs/specs/otel/protocol/exporter/).
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "config/trace_options.hpp"

namespace quorate {

constexpr std::string_view kOtelPrefix = "OTEL_";

// Completes the options; an endpoint from --trace-to wins, and gets its path. Returns a warning for
// each variable that cannot be used. These are no errors, because platforms set such variables for
// all of their processes. No warning repeats a value, which may be secret.
std::vector<std::string> apply_otel_variables(const std::map<std::string, std::string>& environment,
                                              TraceOptions& options);

}  // namespace quorate
