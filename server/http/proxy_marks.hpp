// Tells whether a request has come through a proxy.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "server/http/http_message.hpp"

namespace quorate {

inline bool has_proxy_marks(const HttpRequest& request) {
  constexpr std::array<std::string_view, 10> kOfProxies{
      "Forwarded",        "Via",       "X-Forwarded-For",  "X-Forwarded-Host", "X-Forwarded-Proto",
      "X-Forwarded-Port", "X-Real-IP", "CF-Connecting-IP", "True-Client-IP",   "X-Client-IP"};
  const auto is_sent = [&](std::string_view name) { return request.headers.count(name) != 0; };
  // nginx adds none of them unless it is told to, but speaks HTTP/1.0, which hardly anybody else
  // does.
  return !request.http_1_1 || std::ranges::any_of(kOfProxies, is_sent);
}

}  // namespace quorate
