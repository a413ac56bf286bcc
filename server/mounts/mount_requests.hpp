// What the requests of mounts and volumes have in common.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>
#include <string_view>

#include "base/json/json_value.hpp"
#include "protocol/pages/page_step.hpp"
#include "protocol/reports/mount_report.hpp"
#include "server/api/served_database.hpp"
#include "server/http/http_message.hpp"
#include "server/json/json_pointer.hpp"

namespace quorate {

// Errors: not_supported, for `main`; not_found, if the parameter `id` names another
// database.
Result<void> check_mountable(const ServedDatabase& served, const HttpRequest& request);

// Checks that for a route with a binary body, and reads its parameter `timeout_ms`.
Result<Deadline> deadline_of_binary(const ServedDatabase& served, const HttpRequest& request,
                                    std::chrono::milliseconds longest);
HttpResponse response_with_bytes(std::string bytes);

// For at least how long a mount has not reported, by the result of CatalogEntry::find_mount().
std::int64_t silence_ms(const MountList& found);

// Asks the leader. Returns true if there is no owner.
boost::asio::awaitable<Result<bool>> has_lease_ended(const ServedDatabase& served, PageOwner owner,
                                                     Deadline deadline);

// Decodes 16 hexadecimal digits, which the error calls `what`. Error: malformed_request.
Result<MountId> parse_mount_id(std::string_view text, std::string_view what);

// Decodes a text that is shown to admins, such as a host's name. Error: malformed_request.
Result<std::string> expect_label(const JsonPointer& place, JsonValue& value, std::size_t max_bytes);
inline constexpr std::size_t kMaxLabelBytes = 255;

}  // namespace quorate
