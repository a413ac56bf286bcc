// What the requests of mounts have in common.
#pragma once

#include <string>
#include <string_view>

#include "common/json/json_value.hpp"
#include "core/cluster/mount_report.hpp"
#include "server/api/served_database.hpp"
#include "server/http/http_message.hpp"
#include "server/json/json_pointer.hpp"

namespace quorate {

// Errors: not_supported, for `main`; not_found, if the parameter `id` names another
// database.
Result<void> check_mountable(const ServedDatabase& served, const HttpRequest& request);

// Decodes 16 hexadecimal digits, which the error calls `what`. Error: malformed_request.
Result<MountId> parse_mount_id(std::string_view text, std::string_view what);

// Decodes a text that is shown to admins, such as a host's name. Error: malformed_request.
Result<std::string> expect_label(const JsonPointer& place, JsonValue& value);

}  // namespace quorate
