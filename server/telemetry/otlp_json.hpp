// Encodes spans as OTLP's ExportTraceServiceRequest, in JSON.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/telemetry/spans.hpp"

namespace quorate {

// `resource` has the attributes of the process.
std::string to_otlp_json(std::vector<Span> spans,
                         const std::map<std::string, std::string>& resource);

}  // namespace quorate
