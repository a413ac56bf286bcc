// GET /
#include <algorithm>
#include <array>
#include <boost/asio/this_coro.hpp>
#include <ranges>

#include "base/util/ascii.hpp"
#include "server/api/served_database.hpp"
#include "server/api/web_socket_upgrade.hpp"
#include "server/libsql/libsql_handlers.hpp"
#include "server/libsql/libsql_socket.hpp"

namespace quorate {
namespace {

// In order of preference. Each version only adds requests, so all are served alike.
constexpr std::array<std::string_view, 3> kHranaVersions{"hrana3", "hrana2", "hrana1"};

// Returns an empty text if the list has none of them.
std::string_view choose_hrana_version(std::string offered) {
  std::erase_if(offered, [](char c) { return c == ' ' || c == '\t'; });
  for (const std::string_view version : kHranaVersions) {
    for (const auto name : std::views::split(offered, ',')) {
      if (equal_ignoring_case(std::string_view(name), version)) return version;
    }
  }
  return {};
}

boost::asio::awaitable<void> serve_libsql_socket(const ServedDatabase& served,
                                                 const Application& application,
                                                 const HttpRequest& handshake,
                                                 MessageChannel& channel) {
  LibsqlSocket socket(served, application, handshake, channel,
                      co_await boost::asio::this_coro::executor);
  co_await socket.serve();
}

}  // namespace

HandlerResult get_libsql_socket(const ServedDatabase& served, const HttpRequest& request) {
  if (request.method != HttpMethod::get || !asks_for_web_socket(request)) {
    co_return fail(ErrorCode::not_found,
                   "There is nothing at / but the WebSocket for clients of libSQL. /openapi.yaml "
                   "lists all paths.");
  }
  HttpResponse response{.status = 101};
  // A client that offers nothing speaks version 1.
  if (const std::string offered = request.headers.joined("Sec-WebSocket-Protocol");
      !offered.empty()) {
    const std::string_view version = choose_hrana_version(offered);
    if (version.empty()) {
      co_return fail(ErrorCode::malformed_request,
                     "Offer one of the protocols hrana3, hrana2 and hrana1.");
    }
    response.headers.emplace_back("Sec-WebSocket-Protocol", version);
  }
  response.conversation = [&served, &request](MessageChannel& channel,
                                              const Application& application) {
    return serve_libsql_socket(served, application, request, channel);
  };
  co_return response;
}

}  // namespace quorate
