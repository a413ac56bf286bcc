// The span of each request that is traced.
#pragma once

#include "config/trace_options.hpp"
#include "server/http/application.hpp"

namespace quorate {

// Decides whether to trace the request. If so, its context gets a traceparent for what is done
// within the request.
void begin_span(HttpRequest& request, const TraceSampling& sampling);
void end_span(const CompletedRequest& answered);

}  // namespace quorate
