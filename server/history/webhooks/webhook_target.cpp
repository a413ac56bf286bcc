#include "server/history/webhooks/webhook_target.hpp"

#include <curl/curl.h>

#include <algorithm>
#include <optional>
#include <string_view>

#include "base/util/ascii.hpp"
#include "server/tls/tls_context.hpp"

namespace quorate {
namespace {

std::optional<std::string> part_of(const WebhookTarget& url, CURLUPart part, unsigned flags = 0) {
  char* text = nullptr;
  if (curl_url_get(url.get(), part, &text, flags) != CURLUE_OK) return std::nullopt;
  std::string copy(text);
  curl_free(text);
  return copy;
}

// libcurl converts other names before it resolves them, which would be after the check.
bool is_plain_host(std::string_view host) {
  const std::string_view marks = host.starts_with('[') ? "[]:." : "._-";
  return !host.empty() && std::ranges::all_of(host, [marks](char c) {
    return is_letter_or_digit(c) || marks.contains(c);
  });
}

bool is_host_in(std::string_view entry, std::string_view host, std::string_view port) {
  const std::size_t colon = entry.rfind(':');
  if (colon != std::string_view::npos && !entry.ends_with(']')) {
    if (entry.substr(colon + 1) != port) return false;
    entry = entry.substr(0, colon);
  }
  if (!entry.starts_with("*.")) return equal_ignoring_case(entry, host);
  entry.remove_prefix(1);
  return host.size() > entry.size() &&
         equal_ignoring_case(host.substr(host.size() - entry.size()), entry);
}

std::unexpected<Error> refuse_url(std::string why) {
  return fail(ErrorCode::malformed_request, std::move(why));
}

}  // namespace

Result<WebhookTarget> allowed_target(const std::string& url,
                                     const std::vector<std::string>& allowed) {
  Result<WebhookTarget> parsed = parse_target(url);
  if (!parsed) return parsed;
  const WebhookTarget& target = *parsed;
  if (part_of(target, CURLUPART_USER) || part_of(target, CURLUPART_PASSWORD))
    return refuse_url("The URL must have no user or password. Let the receiver check signatures.");
  const std::string host = part_of(target, CURLUPART_HOST).value_or("");
  if (!is_plain_host(host) || part_of(target, CURLUPART_ZONEID))
    return refuse_url("The URL's host must be a name in ASCII, or an IP address without a zone.");
  const std::string port = part_of(target, CURLUPART_PORT, CURLU_DEFAULT_PORT).value_or("");
  if (std::ranges::none_of(allowed, [&](const auto& each) { return is_host_in(each, host, port); }))
    return refuse_url("The host " + host + ":" + port +
                      " is not in this server's --webhook-hosts.");
  return parsed;
}

Result<void> check_webhook_authorities(const std::string& file) {
  if (file.empty() || certificate_end_s(file) != 0) return {};
  return fail(ErrorCode::malformed_request,
              "--webhook-ca " + file + " cannot be read, or has no certificate in PEM format.");
}

}  // namespace quorate
