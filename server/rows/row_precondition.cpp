#include "server/rows/row_precondition.hpp"

#include <ranges>
#include <string_view>

#include "base/util/ascii.hpp"
#include "server/rows/url_value.hpp"

namespace quorate {

namespace {

constexpr std::string_view kIfMatch = "If-Match";
constexpr std::string_view kIfNoneMatch = "If-None-Match";

std::unexpected<Error> malformed_header(std::string message) {
  return fail(ErrorCode::malformed_request, std::move(message));
}

Value version_in(std::string_view tag) {
  tag = tag.substr(1, tag.size() - 2);
  const std::optional<std::int64_t> version = canonical_integer(tag.substr(0, tag.find('-', 1)));
  return version ? Value(*version) : Value(Null{});
}

// Proxies that compress a response make its tag a weak one: nginx sends W/"3" for "3".
Result<RowPrecondition> read_if_match(std::string_view text) {
  if (text.starts_with("W/")) text.remove_prefix(2);
  if (text == "*") return RowPrecondition{.kind = RowPrecondition::Kind::any_version};
  const bool is_tag =
      text.size() >= 2 && text.front() == '"' && text.find('"', 1) == text.size() - 1;
  if (is_tag) {
    return RowPrecondition{.kind = RowPrecondition::Kind::version,
                           .version = version_in(text),
                           .tag = std::string(text)};
  }
  return malformed_header(
      "If-Match must be one ETag, one version in quotes such as \"3\", or * for any version.");
}

}  // namespace

Result<RowPrecondition> read_precondition(const HttpRequest& request, bool may_create) {
  const std::size_t matches = request.headers.count(kIfMatch);
  const std::size_t none_matches = request.headers.count(kIfNoneMatch);
  if (matches + none_matches > 1)
    return malformed_header("Only one If-Match or If-None-Match can be given.");
  if (matches == 1) return read_if_match(trim_blanks(request.headers.find(kIfMatch)));
  if (none_matches == 0) {
    std::string message =
        "This needs the header If-Match with the ETag or the version that you have read. If-Match: "
        "* means any version.";
    if (may_create) message += " If-None-Match: * creates the row.";
    return fail(ErrorCode::precondition_required, std::move(message));
  }
  if (!may_create)
    return malformed_header("If-None-Match is for GET and PUT; this needs If-Match.");
  if (trim_blanks(request.headers.find(kIfNoneMatch)) != "*") {
    return malformed_header("If-None-Match must be * here: it creates the row if there is none.");
  }
  return RowPrecondition{.kind = RowPrecondition::Kind::absent};
}

bool RowPrecondition::is_bare_version() const {
  return version != Value(Null{}) && tag.find('-', 2) == std::string::npos;
}

bool is_not_modified(const HttpRequest& request, std::string_view tag) {
  const std::string_view header = trim_blanks(request.headers.find(kIfNoneMatch));
  if (header == "*") return true;
  for (const auto part : std::views::split(header, ',')) {
    std::string_view candidate = trim_blanks(std::string_view(part.begin(), part.end()));
    if (candidate.starts_with("W/")) candidate.remove_prefix(2);
    if (candidate == tag) return true;
  }
  return false;
}

}  // namespace quorate
