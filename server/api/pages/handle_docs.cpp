// GET /openapi.yaml, GET /docs and GET /problems/{code}
#include "server/api/pages/docs_script.hpp"
#include "server/api/pages/openapi_text.hpp"
#include "server/api/pages/page_handlers.hpp"
#include "server/http/problem.hpp"
#include "server/http/request_target.hpp"

namespace quorate {

HandlerResult get_openapi(const HttpRequest&) {
  HttpResponse response{.content_type = "application/yaml"};
  response.body = kOpenApiText;
  co_return response;
}

HandlerResult get_docs(const HttpRequest&) {
  HttpResponse response{.content_type = "text/html; charset=utf-8"};
  // The page may load nothing from elsewhere.
  response.headers.emplace_back(
      "Content-Security-Policy",
      "default-src 'none'; script-src 'self'; style-src 'unsafe-inline'; img-src 'self' data:; "
      "font-src data:; connect-src 'self'; worker-src blob:");
  response.body =
      R"(<!doctype html><html lang="en"><head><meta charset="utf-8"><title>Quorate's API</title>)"
      R"(<meta name="viewport" content="width=device-width"><style>body{margin:0}</style></head>)"
      R"(<body><redoc spec-url="/openapi.yaml"></redoc>)"
      R"(<script type="module" src="/docs/redoc.js"></script></body></html>)";
  co_return response;
}

HandlerResult get_docs_script(const HttpRequest&) {
  HttpResponse response{.content_type = "text/javascript"};
  response.headers.emplace_back("Content-Encoding", "gzip");
  response.headers.emplace_back("Cache-Control", "max-age=86400");
  response.body = docs_script();
  co_return response;
}

HandlerResult get_problem(const HttpRequest& request) {
  const std::string code = percent_decoded(request.path_arguments.front());
  const ProblemKind* kind = find_problem_kind(code);
  if (kind == nullptr) {
    co_return fail(ErrorCode::not_found, "There is no problem with the code \"" + code + "\".");
  }
  HttpResponse response{.content_type = "text/plain; charset=utf-8"};
  response.body.append(kind->code)
      .append(" (HTTP status ")
      .append(std::to_string(kind->status))
      .append(")\n");
  response.body.append(kind->title).append(".\n\n").append(kind->help).append("\n");
  co_return response;
}

}  // namespace quorate
