#include "server/app/page_origin.hpp"

#include "base/util/ascii.hpp"
#include "server/api/web_socket_upgrade.hpp"
#include "server/http/accepted_media.hpp"
#include "server/http/proxy_marks.hpp"

namespace quorate {
namespace {

bool is_origin_of(std::string_view host, std::string_view origin) {
  constexpr std::string_view kAfterScheme = "://";
  const std::size_t at = origin.find(kAfterScheme);
  return at != std::string_view::npos && !host.empty() &&
         equal_ignoring_case(origin.substr(at + kAfterScheme.size()), host);
}

// A proxy may replace Host, so the browser's own judgement counts first. Browsers give it only to
// HTTPS and loopback. A page can set none of these headers.
bool is_from_other_origin(const HttpRequest& request, std::string_view origin) {
  const std::string_view site = request.headers.find("Sec-Fetch-Site");
  if (site == "same-origin") return false;
  if (origin.empty()) return site == "cross-site" || site == "same-site";
  const std::string_view forwarded = request.headers.find("X-Forwarded-Host");
  return !is_origin_of(request.headers.find("Host"), origin) &&
         !is_origin_of(forwarded.substr(0, forwarded.find(',')), origin);
}

// Whether a browser sends this to another origin only after a preflight has allowed it.
bool needs_preflight(const HttpRequest& request) {
  if (request.method != HttpMethod::post) return !asks_for_web_socket(request);
  const std::string_view type = request.headers.find("Content-Type");
  return !type.empty() && !names_media_type("text/plain", type) &&
         !names_media_type("application/x-www-form-urlencoded", type) &&
         !names_media_type("multipart/form-data", type);
}

}  // namespace

Result<void> check_page_origin(const HttpRequest& request, const CorsPolicy& cors) {
  const bool is_safe = request.method == HttpMethod::get || request.method == HttpMethod::head;
  if (is_safe && !asks_for_web_socket(request)) return {};
  // A proxy may hide the page's own host, or answer preflights itself.
  if (has_proxy_marks(request) && needs_preflight(request)) return {};
  const std::string_view origin = request.headers.find("Origin");
  if (!is_from_other_origin(request, origin) || cors.allows(origin)) return {};
  return fail(ErrorCode::not_permitted,
              "Pages of " + std::string(origin.empty() ? "other origins" : origin) +
                  " may not send this request. Add the origin to --cors-origins, or, if it is this "
                  "server's own, have the proxy pass on the Host header.");
}

}  // namespace quorate
