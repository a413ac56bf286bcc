#include "server/http/request_target.hpp"

#include <boost/url/grammar/hexdig_chars.hpp>
#include <boost/url/parse.hpp>
#include <boost/url/url_view.hpp>
#include <optional>

#include "base/util/ascii.hpp"
#include "base/util/hex.hpp"

namespace quorate {

namespace {

namespace urls = boost::urls;

// Most targets are plain paths, which need no parser.
bool is_plain_path(std::string_view target) {
  if (target.empty() || target.front() != '/') return false;
  for (const char c : target) {
    const bool plain = is_letter_or_digit(c) || c == '/' || c == '-' || c == '_' || c == '.';
    if (!plain) return false;
  }
  return true;
}

// Returns the first character that a URL may have only in percent-encoded form.
std::optional<char> first_unencoded(std::string_view target) {
  constexpr std::string_view kAllowedMarks = "-._~!$&'()*+,;=:@/?";
  bool allows_brackets = !target.starts_with('/');
  for (std::size_t at = 0; at < target.size(); ++at) {
    const char c = target[at];
    allows_brackets = allows_brackets || c == '?';
    const bool is_escape = c == '%' && at + 2 < target.size() &&
                           urls::grammar::hexdig_chars(target[at + 1]) &&
                           urls::grammar::hexdig_chars(target[at + 2]);
    const bool is_allowed = is_letter_or_digit(c) || kAllowedMarks.contains(c) ||
                            (allows_brackets && (c == '[' || c == ']'));
    if (!is_allowed && !is_escape) return c;
  }
  return std::nullopt;
}

std::unexpected<Error> bad_target(std::string_view target) {
  std::string message = "The request target is not a valid URL path.";
  if (const std::optional<char> c = first_unencoded(target)) {
    const auto byte = static_cast<unsigned char>(*c);
    const std::string hex = to_upper(to_hex({&*c, 1}));
    message +=
        byte > ' ' && byte <= '~' ? std::string(" The character ") + *c : " The byte 0x" + hex;
    message += " must be percent-encoded, as %" + hex + ".";
  }
  return fail(ErrorCode::malformed_request, message);
}

}  // namespace

Result<void> parse_target(std::string_view target, HttpRequest& request) {
  if (is_plain_path(target)) {
    request.path.assign(target);
    return {};
  }
  const auto url =
      target.starts_with('/') ? urls::parse_origin_form(target) : urls::parse_uri(target);
  if (!url) return bad_target(target);
  const bool is_http = !url->has_scheme() || url->scheme_id() == urls::scheme::http ||
                       url->scheme_id() == urls::scheme::https;
  if (!is_http) return bad_target(target);
  request.path = url->encoded_path();
  if (request.path.empty()) request.path = "/";
  urls::encoding_opts with_plus_as_space;
  with_plus_as_space.space_as_plus = true;
  for (const auto& parameter : url->params(with_plus_as_space)) {
    request.query.push_back({.name = parameter.key, .value = parameter.value});
  }
  return {};
}

std::string percent_decoded(std::string_view encoded) {
  if (!encoded.contains('%')) return std::string(encoded);
  return urls::pct_string_view(encoded).decode();
}

}  // namespace quorate
