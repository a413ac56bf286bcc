#include "server/api/web_socket_upgrade.hpp"

#include "core/util/ascii.hpp"
#include "server/api/services.hpp"

namespace quorate {

bool asks_for_web_socket(const HttpRequest& request) {
  return request.http_1_1 && equal_ignoring_case(request.headers.find("Upgrade"), "websocket");
}

Result<void> check_origin(const Services& services, const HttpRequest& request) {
  const std::string_view origin = request.headers.find("Origin");
  const std::string_view host = request.headers.find("Host");
  const bool is_own =
      origin.ends_with(host) && origin.substr(0, origin.size() - host.size()).ends_with("://");
  if (origin.empty() || is_own || services.settings.now().cors.allows(origin)) return {};
  return fail(ErrorCode::not_permitted,
              "Pages of " + std::string(origin) + " may not connect: see --cors-origins.");
}

}  // namespace quorate
