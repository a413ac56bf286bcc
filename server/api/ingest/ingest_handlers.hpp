// The handlers for uploads of rows.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

HandlerResult post_ingest(const Services& services, const HttpRequest& request);

}  // namespace quorate
