#include "server/api/web_socket_upgrade.hpp"

#include "base/util/ascii.hpp"

namespace quorate {

bool asks_for_web_socket(const HttpRequest& request) {
  return request.http_1_1 && equal_ignoring_case(request.headers.find("Upgrade"), "websocket");
}

}  // namespace quorate
