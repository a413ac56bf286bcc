// Reads what a mount or a volume's host reports about itself.
#pragma once

#include "base/util/error.hpp"
#include "protocol/reports/mount_report.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

// Takes the request of PUT /v1/mounts/{id}. Error: malformed_request.
Result<MountReport> decode_mount_report(const HttpRequest& request);

}  // namespace quorate
