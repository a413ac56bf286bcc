// The span of each request that is traced.
#pragma once

#include "server/http/application.hpp"

namespace quorate {

// Decides whether to trace the request, from its context's traceparent; without one, one in so many
// is traced. From then on, the context has a traceparent for what is done within the request.
void begin_span(HttpRequest& request, std::size_t one_in);
void end_span(const CompletedRequest& answered);

}  // namespace quorate
