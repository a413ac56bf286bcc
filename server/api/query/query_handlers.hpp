// The handlers for queries.
#pragma once

#include "server/api/router.hpp"

namespace quorate {

// For POST and GET.
HandlerResult answer_query(const Services& services, const HttpRequest& request);

}  // namespace quorate
