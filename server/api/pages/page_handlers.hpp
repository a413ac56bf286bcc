// The handlers for the API's description and the console.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

// handle_docs.cpp
HandlerResult get_openapi(const Services& services, const HttpRequest& request);
HandlerResult get_docs(const Services& services, const HttpRequest& request);
HandlerResult get_docs_script(const Services& services, const HttpRequest& request);
HandlerResult get_problem(const Services& services, const HttpRequest& request);

// handle_console.cpp
HandlerResult get_console(const Services& services, const HttpRequest& request);
HandlerResult get_console_file(const Services& services, const HttpRequest& request);

}  // namespace quorate
