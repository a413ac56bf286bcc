// Responds to the requests that no handler gets.
#pragma once

#include <optional>

#include "server/http/cors.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// Returns nullopt if there is a route for the request.
std::optional<HttpResponse> answer_without_route(const HttpRequest& request,
                                                 const CorsPolicy& cors);

}  // namespace quorate
