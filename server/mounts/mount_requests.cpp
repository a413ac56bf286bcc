#include "server/mounts/mount_requests.hpp"

#include <algorithm>

#include "base/util/error_reason.hpp"
#include "base/util/whole_number.hpp"
#include "server/api/handler_tools.hpp"
#include "server/json/request_fields.hpp"

namespace quorate {

Result<void> check_mountable(const ServedDatabase& served, const HttpRequest& request) {
  if (auto mountable = check_name_is_mountable(served.name); !mountable) return mountable;
  const std::string* const id = request.find_query("id");
  if (id == nullptr || *id == database_id_text(served.access.id)) return {};
  // The API then asks the leader whether the name has passed to another database.
  return fail(ErrorCode::not_found, ErrorReason::unknown_database,
              "The database " + served.name + " has been deleted, and another one has its name.");
}

Result<Deadline> deadline_of_binary(const ServedDatabase& served, const HttpRequest& request,
                                    std::chrono::milliseconds longest) {
  if (auto known = check_query_parameters(request, {"id", "timeout_ms"}); !known)
    return fail(known);
  if (auto mountable = check_mountable(served, request); !mountable) return fail(mountable);
  const std::string* const text = request.find_query("timeout_ms");
  if (text == nullptr) return deadline_after(served.limits.core.default_timeout);
  const std::optional<std::uint32_t> ms = whole_number<std::uint32_t>(*text);
  if (!ms || *ms == 0)
    return fail(ErrorCode::malformed_request, "?timeout_ms must be a number above 0.");
  return deadline_after(std::min(longest, std::chrono::milliseconds(*ms)));
}

HttpResponse response_with_bytes(std::string bytes) {
  return {.content_type = "application/octet-stream", .body = std::move(bytes)};
}

std::int64_t silence_ms(const MountList& found) {
  return found.mounts.empty() ? found.others_silent_ms : found.mounts.front().silent_ms;
}

boost::asio::awaitable<Result<bool>> has_lease_ended(const ServedDatabase& served, PageOwner owner,
                                                     Deadline deadline) {
  if (owner.mount == 0) co_return true;
  const Result<MountList> list = co_await served.entry.find_mount(owner.mount, deadline);
  if (!list) co_return fail(list);
  co_return silence_ms(*list) > owner.lease_ms;
}

Result<MountId> parse_mount_id(std::string_view text, std::string_view what) {
  constexpr int kHexadecimal = 16;
  const MountId id = whole_number<MountId>(text, kHexadecimal).value_or(0);
  if (text.size() == 2 * sizeof(id) && id != 0) return id;
  return fail(ErrorCode::malformed_request,
              std::string(what) + " must be 16 hexadecimal digits, and not 0.");
}

Result<std::string> expect_label(const JsonPointer& place, JsonValue& value,
                                 std::size_t max_bytes) {
  Result<std::string> text = expect_string(place, value);
  const auto is_control = [](unsigned char c) { return c < ' ' || c == '\x7f'; };
  if (text && (text->size() > max_bytes || std::ranges::any_of(*text, is_control))) {
    return malformed(place, "must have at most " + std::to_string(max_bytes) +
                                " bytes, and no control characters.");
  }
  return text;
}

}  // namespace quorate
