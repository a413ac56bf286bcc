// GET /console and GET /console/{file}
#include <algorithm>
#include <array>

#include "server/api/pages/page_handlers.hpp"
#include "server/api/web_socket_upgrade.hpp"
#include "server/console/console_files.hpp"
#include "server/http/accepted_media.hpp"

namespace quorate {

namespace {

// The page runs and loads nothing but its own files, talks to nobody else, and cannot be shown
// inside of another page. The hash is that of the script in index.html.
constexpr std::string_view kPolicy =
    "default-src 'none'; script-src 'self' 'sha256-KrDKH7SM50q7CFXQPfQiELRfdPtqWa2l9LI6JZWPY/g='; "
    "style-src 'self'; img-src data:; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'; trusted-types 'none'";

std::string_view content_type(std::string_view name) {
  if (name.ends_with(".html")) return "text/html; charset=utf-8";
  return name.ends_with(".css") ? "text/css" : "text/javascript";
}

Result<HttpResponse> answer_file(const HttpRequest& request, std::string_view name) {
  const auto file = std::ranges::find(console_files(), name, &ConsoleFile::name);
  if (file == console_files().end())
    return fail(ErrorCode::not_found, "The console has no such file.");
  HttpResponse response{.content_type = content_type(name)};
  // Browsers ask each time whether they have the present one, because all files must be of the same
  // version.
  response.headers = {{"ETag", std::string(file->tag)},
                      {"Cache-Control", "no-cache"},
                      {"Content-Security-Policy", std::string(kPolicy)},
                      {"Referrer-Policy", "no-referrer"},
                      {"X-Content-Type-Options", "nosniff"}};
  if (request.headers.find("If-None-Match").contains(file->tag)) {
    response.status = 304;
    return response;
  }
  response.headers.emplace_back("Content-Encoding", "gzip");
  response.body = file->content;
  return response;
}

}  // namespace

HandlerResult get_console(const HttpRequest& request) {
  co_return answer_file(request, "index.html");
}

HandlerResult get_console_file(const HttpRequest& request) {
  co_return answer_file(request, request.path_arguments.front());
}

std::optional<HttpResponse> redirect_to_console(const HttpRequest& request) {
  constexpr std::array<std::string_view, 3> kRootMedia{"application/problem+json",
                                                       "application/json", "text/html"};
  const auto chosen = choose_media(request.headers.joined("Accept"), kRootMedia);
  if (chosen != kRootMedia.size() - 1 || asks_for_web_socket(request)) return std::nullopt;
  // The name of a database has no character that needs an escape.
  const std::string& name = request.database_name;
  HttpResponse response{.status = 302, .content_type = "text/plain"};
  response.headers = {{"Location", name.empty() ? "/console" : "/console?db=" + name},
                      {"Vary", "Accept"}};
  response.body = "See the console.\n";
  return response;
}

}  // namespace quorate
