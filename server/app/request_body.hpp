// What body a route accepts: how large, and of which type.
#pragma once

#include <optional>

#include "config/http_options.hpp"
#include "server/api/router.hpp"
#include "server/http/application.hpp"

namespace quorate {

// The request's route must have been looked up.
BodyPlan plan_body(const HttpRequest& request, const HttpLimits& limits);

// Checks the body before it is parsed as JSON. Returns nullopt if it is fine.
std::optional<HttpResponse> check_body(const Route& route, const HttpRequest& request);

}  // namespace quorate
