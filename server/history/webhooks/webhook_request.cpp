#include "server/history/webhooks/webhook_request.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/util/ascii.hpp"
#include "server/history/webhooks/webhook_signature.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxWebhookTables = 100;
constexpr std::size_t kMaxTableNameBytes = 1'000;
constexpr std::size_t kMaxWebhookNameBytes = 64;
constexpr std::int64_t kMinPartBytes = 1024;
constexpr std::int64_t kMaxPartBytes = 16L * 1024 * 1024;

Result<std::vector<std::string>> expect_table_names(const JsonPointer& place, JsonValue& value) {
  auto names = expect_tables(place, value, kMaxWebhookTables, "an array of names");
  for (std::size_t i = 0; names && i < names->size(); ++i) {
    const std::size_t size = (*names)[i].size();
    if (size == 0) return malformed(place.at(i), "must not be empty.");
    if (size > kMaxTableNameBytes) return too_large(place.at(i), "is too long", kMaxTableNameBytes);
  }
  return names;
}

Result<std::string> expect_secret(const JsonPointer& place, JsonValue& value) {
  const auto* const secret = value.as<std::string>();
  if (secret != nullptr && webhook_key(*secret)) return *secret;
  return malformed(place, "must be whsec_ followed by 24 to 64 bytes in base64.");
}

// Returns nullopt for "now".
Result<std::optional<FeedPosition>> expect_after(const JsonPointer& place, JsonValue& value) {
  if (const auto* const text = value.as<std::string>()) {
    if (*text == "now") return std::nullopt;
    if (const auto position = parse_feed_position(*text)) return *position;
  } else if (const auto index =
                 expect_integer(place, value, 0, std::numeric_limits<std::int64_t>::max())) {
    return FeedPosition::after(static_cast<std::uint64_t>(*index));
  }
  return malformed(place, R"(must be a position, an index or "now".)");
}

Result<IntegerStyle> expect_integer_style(const JsonPointer& place, JsonValue& value) {
  const auto* const text = value.as<std::string>();
  if (text != nullptr && *text == "number") return IntegerStyle::number;
  if (text != nullptr && *text == "string") return IntegerStyle::string;
  return malformed(place, R"(must be "number" or "string".)");
}

}  // namespace

Result<WebhookRequest> decode_webhook_request(std::string_view text, const JsonLimits& limits) {
  WebhookRequest request;
  const auto take_after = [&request](const JsonPointer& place, JsonValue& value) {
    auto after = expect_after(place, value);
    request.skips_to_now = after && !*after;
    if (const auto* const position = value.as<std::string>())
      request.after_mark = mark_in(*position);
    return after;
  };
  const Result<void> decoded = decode_body(
      text, limits,
      {{"url", request.url, expect_string},
       {"tables", request.tables, expect_table_names},
       {"secret", request.secret, expect_secret},
       {"after", request.after, take_after},
       {"integers", request.integers, expect_integer_style},
       {"part_bytes", request.part_bytes, expect_integer, kMinPartBytes, kMaxPartBytes}});
  if (!decoded) return fail(decoded);
  const JsonPointer root;
  if (request.url.empty()) return malformed(root.at("url"), "is required.");
  return request;
}

Result<void> check_webhook_name(std::string_view name) {
  const auto is_allowed = [](char c) {
    return is_letter_or_digit(c) || c == '_' || c == '.' || c == '-';
  };
  if (!name.empty() && name.size() <= kMaxWebhookNameBytes && is_letter_or_digit(name.front()) &&
      std::ranges::all_of(name, is_allowed))
    return {};
  return fail(ErrorCode::malformed_request,
              "A webhook's name has 1 to 64 letters, digits, dots, hyphens and underscores, and "
              "begins with a letter or digit.");
}

}  // namespace quorate
