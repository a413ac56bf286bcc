#include "server/http/outgoing_url.hpp"

#include <algorithm>

#include "base/util/ascii.hpp"

namespace quorate {

Result<WebhookTarget> parse_target(const std::string& url) {
  constexpr std::size_t kMaxUrlBytes = 2'000;
  if (url.size() > kMaxUrlBytes)
    return fail(ErrorCode::malformed_request,
                "The URL is longer than " + std::to_string(kMaxUrlBytes) + " bytes.");
  if (!std::ranges::all_of(url, [](char c) { return c > ' ' && c <= '~' && c != '\\'; }))
    return fail(ErrorCode::malformed_request,
                "The URL must be ASCII without spaces or backslashes. Percent-encode them.");
  const std::string lower = to_lower(url);
  if (!lower.starts_with("http://") && !lower.starts_with("https://"))
    return fail(ErrorCode::malformed_request, "The URL must begin with http:// or https://.");
  WebhookTarget target(curl_url());
  if (const CURLUcode code = curl_url_set(target.get(), CURLUPART_URL, url.c_str(), 0))
    return fail(ErrorCode::malformed_request,
                "The URL is malformed: " + std::string(curl_url_strerror(code)) + ".");
  return target;
}

}  // namespace quorate
