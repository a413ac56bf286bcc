// The handlers for the API's description and the console.
#pragma once

#include <optional>

#include "server/api/router.hpp"

namespace quorate {

// handle_docs.cpp
HandlerResult get_openapi(const HttpRequest& request);
HandlerResult get_docs(const HttpRequest& request);
HandlerResult get_docs_script(const HttpRequest& request);
HandlerResult get_problem(const HttpRequest& request);

// handle_console.cpp
HandlerResult get_console(const HttpRequest& request);
HandlerResult get_console_file(const HttpRequest& request);
// Returns a redirect to the console of the request's database if the client prefers a web page, as
// a browser does, and nullopt otherwise.
std::optional<HttpResponse> redirect_to_console(const HttpRequest& request);

}  // namespace quorate
