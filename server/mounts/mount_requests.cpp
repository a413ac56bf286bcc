#include "server/mounts/mount_requests.hpp"

#include <algorithm>
#include <charconv>

#include "core/util/error_reason.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {

Result<void> check_mountable(const ServedDatabase& served, const HttpRequest& request) {
  if (served.is_main()) {
    return fail(ErrorCode::not_supported,
                "The database main cannot be mounted, because it has a table of the cluster. Fork "
                "it: quorate db create NAME --from main");
  }
  const std::string* const id = request.find_query("id");
  if (id == nullptr || *id == database_id_text(served.access.id)) return {};
  // The API then asks the leader whether the name has passed to another database.
  return fail(ErrorCode::not_found, ErrorReason::unknown_database,
              "The database " + served.name + " has been deleted, and another one has its name.");
}

Result<MountId> parse_mount_id(std::string_view text, std::string_view what) {
  constexpr int kHexadecimal = 16;
  MountId id = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), id, kHexadecimal);
  if (error == std::errc() && end == text.end() && text.size() == 2 * sizeof(id) && id != 0)
    return id;
  return fail(ErrorCode::malformed_request,
              std::string(what) + " must be 16 hexadecimal digits, and not 0.");
}

Result<std::string> expect_label(const JsonPointer& place, JsonValue& value) {
  constexpr std::size_t kMostBytes = 255;
  Result<std::string> text = expect_string(place, value);
  const auto is_control = [](unsigned char c) { return c < ' ' || c == '\x7f'; };
  if (text && (text->size() > kMostBytes || std::ranges::any_of(*text, is_control)))
    return malformed(place, "must have at most 255 bytes, and no control characters.");
  return text;
}

}  // namespace quorate
